//! Previews of pictures: unpacked once, turned as the camera was held, made smaller, saved without anything that does not show. Must
//! never hold more of a picture than [`PICTURE_BYTES_MAX`](crate::limits::PICTURE_BYTES_MAX) at once.

mod colours;
mod long;
mod read;
mod reduce;
mod save;

use std::io;

use image::RgbaImage;
use image::imageops::{self, FilterType};
use serde::{Deserialize, Serialize};

pub(super) use long::is_long;
pub(super) use read::read;
pub(super) use save::save;

/// The sizes of previews.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PreviewSize {
    /// A square from the middle, 96 points wide: for faces and channels.
    Square,
    /// At most 360 points on its longer side: for the timeline.
    Small,
    /// At most 1,600 points on its longer side: for the whole window. Only there when the picture is larger than the small one.
    Large,
}

impl PreviewSize {
    /// Points of the longer side.
    #[must_use]
    pub const fn points(self) -> u32 {
        match self {
            Self::Square => 96,
            Self::Small => 360,
            Self::Large => 1_600,
        }
    }
}

/// A picture of a file, the right way up, in sRGB.
pub(super) struct Picture {
    /// Its points, perhaps fewer than the file has.
    pub(super) points: RgbaImage,
    /// The top of a long image, with more detail than `points` has there.
    pub(super) top: Option<RgbaImage>,
    /// Size of what the file shows.
    pub(super) width: u32,
    pub(super) height: u32,
    /// Whether the file keeps every point as it was, as those of screenshots do.
    pub(super) is_exact: bool,
}

/// Why a picture gives no preview. Nobody is told: the file is a plain one.
#[derive(Debug, thiserror::Error)]
pub(super) enum Unfit {
    #[error("it has no points, or more than are looked at")]
    Size,
    #[error("it cannot be read: {0}")]
    Read(#[from] io::Error),
    #[error("it cannot be unpacked: {0}")]
    Damaged(String),
}

impl Unfit {
    /// A damaged file, in the words of a decoder.
    fn damaged(error: impl ToString) -> Self {
        Self::Damaged(error.to_string())
    }
}

impl Picture {
    /// The previews of this picture, the largest first.
    pub(super) fn previews(&self) -> Vec<(PreviewSize, RgbaImage)> {
        let mut previews = Vec::new();
        if self.width.max(self.height) > PreviewSize::Small.points() {
            previews.push((PreviewSize::Large, fitted(&self.points, PreviewSize::Large.points())));
        }
        let next = previews.first().map_or(&self.points, |(_, large)| large);
        let small = fitted(next, PreviewSize::Small.points());
        let square = square(next, PreviewSize::Square.points());
        previews.extend([(PreviewSize::Small, small), (PreviewSize::Square, square)]);
        previews
    }

    /// What to show until a preview is there: a thumbhash, at most 25 bytes.
    pub(super) fn placeholder(small: &RgbaImage) -> Vec<u8> {
        let tiny = fitted(small, 64);
        thumbhash::rgba_to_thumb_hash(tiny.width() as usize, tiny.height() as usize, tiny.as_raw())
    }
}

/// The picture with at most this many points on its longer side; never larger than it is.
fn fitted(picture: &RgbaImage, side: u32) -> RgbaImage {
    let (width, height) = picture.dimensions();
    let longer = width.max(height);
    if longer <= side {
        return picture.clone();
    }
    let scaled = |length: u32| (length as f64 * f64::from(side) / f64::from(longer)).round().max(1.0) as u32;
    resized(picture, scaled(width), scaled(height))
}

/// The middle of the picture as a square of this size. A smaller picture is made larger: faces are all of one size.
fn square(picture: &RgbaImage, side: u32) -> RgbaImage {
    let (width, height) = picture.dimensions();
    let shorter = width.min(height);
    let middle =
        imageops::crop_imm(picture, (width - shorter) / 2, (height - shorter) / 2, shorter, shorter).to_image();
    resized(&middle, side, side)
}

/// Points that cannot be seen have a colour too, which must not run into those beside them: so each counts by how much of it is seen.
fn resized(picture: &RgbaImage, width: u32, height: u32) -> RgbaImage {
    if is_opaque(picture) {
        return imageops::resize(picture, width, height, FilterType::CatmullRom);
    }
    let mut weighted = picture.clone();
    for point in weighted.pixels_mut() {
        let [colours @ .., seen] = &mut point.0;
        colours.iter_mut().for_each(|colour| *colour = divided(u32::from(*colour) * u32::from(*seen), 255));
    }
    let mut resized = imageops::resize(&weighted, width, height, FilterType::CatmullRom);
    for point in resized.pixels_mut() {
        let [colours @ .., seen] = &mut point.0;
        colours.iter_mut().for_each(|colour| *colour = divided(u32::from(*colour) * 255, u32::from(*seen)));
    }
    resized
}

/// Divides, rounded to what a colour can be; 0 for what is divided by nothing.
fn divided(sum: u32, by: u32) -> u8 {
    (sum + by / 2).checked_div(by).map_or(0, |value| u8::try_from(value).unwrap_or(u8::MAX))
}

/// Whether nothing shines through.
fn is_opaque(picture: &RgbaImage) -> bool {
    picture.pixels().all(|point| point.0[3] == u8::MAX)
}
