// The entry point of a release build: starts the application, then offline support.
import init from 'app';
import { start } from './offline/page.js';
import './streaming.js';

/** The application's memory, which the benchmarks measure. */
export const { memory } = await init();
start(new URL('..', import.meta.url));
