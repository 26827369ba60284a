//! Errors as JavaScript receives them.

use js_sys::{Error, Object, Reflect};
use wasm_bindgen::prelude::*;

use crate::basics::message::{Argument, Message};

#[wasm_bindgen(typescript_custom_section)]
const MESSAGE: &str = "export interface Message { en: string; zh: string }";

/// Becomes an `Error` with the English text. Its property `texts`, which is not enumerable, has both languages.
pub struct Thrown(Message);

impl<T: Argument> From<T> for Thrown {
    fn from(error: T) -> Thrown {
        Thrown(error.to_message())
    }
}

impl From<Thrown> for JsValue {
    fn from(Thrown(message): Thrown) -> JsValue {
        let error = Error::new(&message.to_string());
        let property = Object::new();
        let texts = serde_wasm_bindgen::to_value(&message).unwrap_or_default();
        if Reflect::set(&property, &"value".into(), &texts).is_ok() {
            Object::define_property(error.unchecked_ref::<Object>(), &"texts".into(), &property);
        }
        error.into()
    }
}

impl Argument for serde_wasm_bindgen::Error {
    fn to_message(&self) -> Message {
        Message::verbatim(self)
    }
}

impl Argument for tsify::Error {
    fn to_message(&self) -> Message {
        Message::verbatim(self)
    }
}
