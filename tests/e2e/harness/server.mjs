// A static host with nothing special about it: no header beyond the content type, and the page in a sub-folder.
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { extname, join, normalize, sep } from 'node:path';
import { gzipSync } from 'node:zlib';

const TYPES = {
  '.css': 'text/css',
  '.html': 'text/html',
  '.ico': 'image/x-icon',
  '.js': 'text/javascript',
  '.json': 'application/json',
  '.md': 'text/markdown',
  '.mjs': 'text/javascript',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain',
  '.wasm': 'application/wasm',
  '.webmanifest': 'application/manifest+json',
  '.woff2': 'font/woff2',
};

/**
 * Serves `folder` under the path `base`, by default on a free port. The options imitate real hosts: `gzip` compresses,
 * `cleanUrls` redirects `x.html` to `x` and `index.html` to its folder, and `maxAge` allows caching for that many
 * seconds. `onRequest(path)` is awaited before each response, and `onHalfSent(path, response)` in the middle of each file.
 */
export async function serve(folder, base, { gzip = false, port = 0, cleanUrls = false, maxAge, onRequest, onHalfSent } = {}) {
  const server = createServer(async (request, response) => {
    const { pathname, search } = new URL(request.url, 'http://localhost');
    await onRequest?.(pathname);
    // Chrome asks for it at a moment of its own choosing whenever a test opens a file that declares no icon.
    if (pathname === '/favicon.ico') {
      response.writeHead(204).end();
      return;
    }
    if (cleanUrls && pathname.endsWith('.html')) {
      response.writeHead(308, { location: pathname.replace(/((?<=\/)index)?\.html$/, '') + search }).end();
      return;
    }
    const file = fileFor(folder, base, cleanUrls && /\/[^./]+$/.test(pathname) ? `${pathname}.html` : pathname);
    try {
      const body = await readFile(file ?? '');
      const headers = { 'content-type': TYPES[extname(file)] ?? 'application/octet-stream' };
      if (maxAge) headers['cache-control'] = `max-age=${maxAge}`;
      if (gzip) headers['content-encoding'] = 'gzip';
      const sent = gzip ? gzipSync(body) : body;

      const half = onHalfSent ? Math.floor(sent.length / 2) : 0;
      response.writeHead(200, headers);
      if (onHalfSent) {
        response.write(sent.subarray(0, half));
        await onHalfSent(pathname, response);
      }
      response.end(sent.subarray(half));
    } catch {
      response.writeHead(404, { 'content-type': 'text/plain' }).end('not found');
    }
  });
  await new Promise((resolve) => server.listen(port, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${server.address().port}${base}`,
    close() {
      server.closeAllConnections();
      return new Promise((resolve) => server.close(resolve));
    },
  };
}

/** The file that a path stands for, or nothing if it leads out of the folder. */
function fileFor(folder, base, path) {
  const inside = decodeURIComponent(path);
  if (!inside.startsWith(base)) return undefined;
  const file = normalize(join(folder, inside.slice(base.length)));
  if (file !== normalize(folder) && !file.startsWith(normalize(folder + sep))) return undefined;
  return inside.endsWith('/') ? join(file, 'index.html') : file;
}
