//! The options with which the page requests a scene, which is the data of the cluster view at one instant. They say how
//! much fits on the screen, and what the user has filtered or opened.

use serde::Deserialize;

/// How much a scene shows.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SceneOptions {
    /// The most columns of a partition, including gaps.
    #[serde(rename = "columns")]
    pub max_columns: usize,
    /// The most items in each list of records on a client's *card*, which is its box in the cluster view.
    #[serde(rename = "chips")]
    pub max_list_items: usize,
    /// The topics to draw. An empty list means the lesson's topics, or all topics in the playground.
    #[serde(default)]
    pub topics: Vec<String>,
    /// The gap that the user has clicked to see its records.
    #[serde(default)]
    pub around: Option<OpenedGap>,
    /// Whether partitions have no columns, so that many replicas can be drawn without their records.
    #[serde(default)]
    pub(crate) without_cells: bool,
    /// Whether a client that its program has closed and replaced has a card too.
    #[serde(default)]
    pub(crate) with_replaced_clients: bool,
    /// The names of the clients to draw, if not all.
    #[serde(default, rename = "cards")]
    pub(crate) client_filter: Option<Vec<String>>,
    /// A console tool that has ended is drawn only if it started at this time or later.
    #[serde(default)]
    pub(crate) tools_since_us: Option<i64>,
    /// Whether the scene includes layouts for fewer columns and list items.
    #[serde(skip)]
    pub(crate) is_narrowable: bool,
}

/// A gap is a column that stands for several offsets of a log. Once opened, its first records are drawn one by one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OpenedGap {
    /// A [`super::PartitionView::index`].
    pub partition: usize,
    pub offset: i64,
}

impl SceneOptions {
    pub fn new(max_columns: usize, max_list_items: usize) -> SceneOptions {
        SceneOptions {
            max_columns,
            max_list_items,
            topics: Vec::new(),
            around: None,
            without_cells: false,
            with_replaced_clients: false,
            client_filter: None,
            tools_since_us: None,
            is_narrowable: false,
        }
    }

    /// Whether the client with this name passes `client_filter`.
    pub(crate) fn has_card(&self, name: &str) -> bool {
        self.client_filter
            .as_ref()
            .is_none_or(|names| names.iter().any(|listed| listed == name))
    }
}

impl OpenedGap {
    pub fn new(partition: usize, offset: i64) -> OpenedGap {
        OpenedGap { partition, offset }
    }
}
