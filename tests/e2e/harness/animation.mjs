// Encodes screenshots as small PNG files, still or animated.
import UPNG from 'upng-js';

/** A palette of this size keeps the interface's colours, and makes the file several times smaller. */
const COLOURS = 256;

/**
 * Encodes screenshots of one size, each shown for its own time.
 * @param {{ png: Uint8Array, ms: number }[]} frames
 */
export function animatedPng(frames) {
  const images = frames.map(({ png }) => UPNG.decode(Uint8Array.from(png).buffer));
  const pixels = images.map((image) => UPNG.toRGBA8(image)[0]);

  const [{ width, height }] = images;
  return Buffer.from(
    UPNG.encode(
      pixels,
      width,
      height,
      COLOURS,
      frames.map(({ ms }) => ms),
    ),
  );
}

/**
 * Encodes one screenshot with a palette. A single frame makes a still PNG.
 * @param {Uint8Array} png
 */
export const compactPng = (png) => animatedPng([{ png, ms: 0 }]);
