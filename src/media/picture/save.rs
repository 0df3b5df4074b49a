//! Previews as files: whichever kind is smallest and every browser knows. Must never write anything but the picture itself.

use image::codecs::{jpeg::JpegEncoder, webp::WebPEncoder};
use image::{ExtendedColorType, ImageEncoder as _, RgbaImage};

use super::{Unfit, is_opaque};
use crate::limits;

/// Of 100. Above it files grow faster than anybody sees.
const JPEG_QUALITY: u8 = 82;

/// The file of a preview, and its media type. `is_exact`: the picture was never a photo in JPEG, so perhaps a screenshot, which is
/// sharper and smaller without loss.
pub(crate) fn save(picture: &RgbaImage, is_exact: bool) -> Result<(Vec<u8>, &'static str), Unfit> {
    let is_opaque = is_opaque(picture);
    let exact = if is_exact || !is_opaque { Some(webp(picture, is_opaque)?) } else { None };
    let exact_max = if is_opaque { usize::MAX } else { limits::PREVIEW_TRANSPARENT_BYTES_MAX };
    match exact.filter(|file| file.len() <= exact_max) {
        Some(exact) if !is_opaque => Ok((exact, "image/webp")),
        exact => {
            let lossy = jpeg(picture)?;
            Ok(match exact.filter(|exact| exact.len() <= lossy.len()) {
                Some(exact) => (exact, "image/webp"),
                None => (lossy, "image/jpeg"),
            })
        }
    }
}

fn webp(picture: &RgbaImage, is_opaque: bool) -> Result<Vec<u8>, Unfit> {
    let mut file = Vec::new();
    let (width, height) = picture.dimensions();
    let encoder = WebPEncoder::new_lossless(&mut file);
    let written = if is_opaque {
        encoder.write_image(&on_white(picture), width, height, ExtendedColorType::Rgb8)
    } else {
        encoder.write_image(picture.as_raw(), width, height, ExtendedColorType::Rgba8)
    };
    written.map_err(Unfit::damaged)?;
    Ok(file)
}

fn jpeg(picture: &RgbaImage) -> Result<Vec<u8>, Unfit> {
    let mut file = Vec::new();
    let (width, height) = picture.dimensions();
    let encoder = JpegEncoder::new_with_quality(&mut file, JPEG_QUALITY);
    encoder.write_image(&on_white(picture), width, height, ExtendedColorType::Rgb8).map_err(Unfit::damaged)?;
    Ok(file)
}

/// Red, green and blue of the picture when it lies on white paper.
fn on_white(picture: &RgbaImage) -> Vec<u8> {
    let laid = |point: &image::Rgba<u8>| {
        let [colours @ .., seen] = point.0;
        let seen = u32::from(seen);
        colours.map(|colour| ((u32::from(colour) * seen + 255 * (255 - seen) + 127) / 255) as u8)
    };
    picture.pixels().flat_map(laid).collect()
}
