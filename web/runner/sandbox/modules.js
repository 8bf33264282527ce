const CHUNK_BYTES = 8192;

/**
 * Returns a URL from which a source can be imported. WebKit denies blob: URLs to an opaque origin.
 * @param {string | ArrayBuffer} source
 */
export function moduleUrl(source) {
  const bytes = typeof source === 'string' ? new TextEncoder().encode(source) : new Uint8Array(source);
  let binary = '';
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
    binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(start, start + CHUNK_BYTES));
  }
  return `data:text/javascript;base64,${btoa(binary)}`;
}
