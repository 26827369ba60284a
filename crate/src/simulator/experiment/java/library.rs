//! The class library of this thread. It is prepared on first use, or before that in short steps.

use std::cell::{OnceCell, RefCell};
use std::vec::IntoIter;

use crate::basics::message::{Message, message};
use crate::java::{Library, LibraryBuilder};

/// A builder, with the name and text of each file that it has yet to parse.
type Preparation = (LibraryBuilder, IntoIter<(String, String)>);

thread_local! {
    static LIBRARY: OnceCell<Library> = const { OnceCell::new() };
    static PREPARATION: RefCell<Option<Preparation>> = const { RefCell::new(None) };
}

/// Does one step of preparing the library, and returns whether it is ready.
///
/// Each step parses one file. After the last file, a final step resolves the declarations of all files.
pub(crate) fn prepare_library() -> Result<bool, Message> {
    if LIBRARY.with(|cell| cell.get().is_some()) {
        return Ok(true);
    }

    let begin = || Some((LibraryBuilder::default(), crate::java_library::files()?.into_iter()));
    let (mut builder, mut files) = PREPARATION
        .take()
        .or_else(begin)
        .ok_or_else(|| message!("file-java-no-library"))?;

    let Some((name, text)) = files.next() else {
        let library = builder.build()?;
        return Ok(LIBRARY.with(|cell| cell.set(library).is_ok()));
    };

    builder.parse(name, &text)?;
    PREPARATION.set(Some((builder, files)));
    Ok(false)
}

pub(super) fn with_library<T>(read: impl FnOnce(&Library) -> T) -> Result<T, Message> {
    while !prepare_library()? {}
    LIBRARY
        .with(|cell| cell.get().map(read))
        .ok_or_else(|| message!("file-java-no-library"))
}
