//! Finds an item among those that are left of a numbered sequence.

/// The numbers must ascend. The newest items usually have no gaps, and are found without a search.
pub(crate) fn index_of<T>(items: &[T], number: usize, number_of: impl Fn(&T) -> usize) -> Option<usize> {
    let later = number_of(items.last()?).checked_sub(number)?;
    let without_gaps = (items.len() - 1)
        .checked_sub(later)
        .filter(|index| number_of(&items[*index]) == number);
    without_gaps.or_else(|| items.binary_search_by_key(&number, number_of).ok())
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
