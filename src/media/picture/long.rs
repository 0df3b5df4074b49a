//! Long images, such as scrolling screenshots. Scaled down as a whole they are a stripe, so their top gets a preview of its own.

use image::RgbaImage;

use super::PreviewSize;
use super::reduce::Reducer;

/// The least width of that preview in pixels, if the image has as many; it has less than twice as many.
pub(super) const TOP_WIDTH: u32 = 480;

/// Whether an image is long. The web client has the same rule, and shows the top in the same proportions.
pub(crate) const fn is_long((width, height): (u32, u32)) -> bool {
    height / 3 >= width && height > 600
}

/// An image with fewer pixels.
pub(super) struct Reduced {
    pub(super) points: RgbaImage,
    /// The top of a long image, in the proportions 4 to 5.
    pub(super) top: Option<RgbaImage>,
}

/// Reduces an image, and the top of a long one, while its rows arrive.
pub(super) struct Reducers {
    whole: Reducer,
    top: Option<Reducer>,
    top_rows_left: u32,
}

impl Reducers {
    /// For an image of this size, whose pixels have this many bytes.
    pub(super) fn new(size: (u32, u32), channels: usize) -> Self {
        let top_rows = size.0 + size.0 / 4;
        Self {
            whole: Reducer::new(size, channels, PreviewSize::Large.points()),
            top: is_long(size).then(|| Reducer::new((size.0, top_rows), channels, TOP_WIDTH + TOP_WIDTH / 4)),
            top_rows_left: top_rows,
        }
    }

    pub(super) fn push(&mut self, row: &[u8]) {
        self.whole.push(row);
        if let Some(top) = self.top.as_mut().filter(|_| self.top_rows_left > 0) {
            top.push(row);
            self.top_rows_left -= 1;
        }
    }

    /// `None` if rows are missing.
    pub(super) fn finish(self) -> Option<Reduced> {
        Some(Reduced { points: self.whole.finish()?, top: self.top.and_then(Reducer::finish) })
    }
}
