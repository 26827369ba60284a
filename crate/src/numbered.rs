//! Finds an item among those that are left of a numbered sequence.

/// The index of the item with this number. The numbers must ascend.
pub(crate) fn index_of<T>(items: &[T], number: usize, number_of: impl Fn(&T) -> usize) -> Option<usize> {
    // The newest items usually have no gaps, so their distance from the last one finds them without a search.
    let distance = number_of(items.last()?).checked_sub(number)?;
    if let Some(index) = (items.len() - 1).checked_sub(distance)
        && number_of(&items[index]) == number
    {
        return Some(index);
    }

    items.binary_search_by_key(&number, number_of).ok()
}

#[cfg(test)]
mod tests {
    #[test]
    fn it_agrees_with_a_linear_search() {
        for items in [&[][..], &[3], &[0, 1, 2], &[1, 4, 6, 7, 8]] {
            for number in 0..10 {
                assert_eq!(super::index_of(items, number, |item| *item), items.iter().position(|item| *item == number));
            }
        }
    }
}
