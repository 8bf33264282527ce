// Records main.mjs under Node.js with the kit's host for browsers, as the page's sandbox does.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parse, withoutTypes } from '../../../../web/runner/typescript.js';
import { BOUNDS } from './constructs.mjs';

const written = readFileSync('main.mjs', 'utf8');
const kit = pathToFileURL(resolve('coordinator-saga.mjs')).href;

function load(source) {
  const linked = `${source.replace('./coordinator-saga.mjs', kit)}\n//# sourceURL=main.mjs`;
  return import(`data:text/javascript;base64,${Buffer.from(linked).toString('base64')}`);
}

globalThis.addEventListener = (type, listener) => {
  if (type === 'unhandledrejection')
    process.on('unhandledRejection', (reason) => listener({ reason, preventDefault() {} }));
};
const print = (text) => process.stdout.write(text, () => process.exit());
globalThis.coordinatorSagaHost = { source: withoutTypes(written), written, parse, ...BOUNDS, load, print };
await load(withoutTypes(written));
