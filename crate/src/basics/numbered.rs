//! Finds an item by its sequence number, in a list from which some items have been removed.

/// The index of the item with this number. The numbers must ascend.
pub(crate) fn index_of<T>(items: &[T], number: usize, number_of: impl Fn(&T) -> usize) -> Option<usize> {
    // The newest items usually have no gaps in their numbers. If so, the wanted item is as many places before the last
    // one as its number is less, and no search is needed.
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
