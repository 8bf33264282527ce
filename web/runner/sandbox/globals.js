// Reduces the worker's globals to an allow-list.
//
// Browsers connect each API to the content security policy separately, and can miss one: Firefox 128 misses
// `EventSource` and `FontFace`. The list leaves out whatever can reach the network, storage or another worker, and a new
// API is withheld until it is listed. Only the policy can restrict `import()`.

/** @param {string} text */
const names = (text) => text.trim().split(/\s+/);

const LANGUAGE = names(`
  AggregateError Array ArrayBuffer AsyncDisposableStack Atomics BigInt BigInt64Array BigUint64Array Boolean DataView Date
  DisposableStack Error EvalError FinalizationRegistry Float16Array Float32Array Float64Array Function Infinity Int16Array
  Int32Array Int8Array InternalError Intl Iterator JSON Map Math NaN Number Object Promise Proxy RangeError ReferenceError
  Reflect RegExp Set SharedArrayBuffer String SuppressedError Symbol SyntaxError Temporal TypeError URIError Uint16Array
  Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakRef WeakSet WebAssembly constructor decodeURI decodeURIComponent
  encodeURI encodeURIComponent escape eval globalThis isFinite isNaN parseFloat parseInt undefined unescape`);

// Nothing listens to `postMessage`. The first two names are constants that Chromium does not allow to be deleted.
const SCOPE = names(`
  PERSISTENT TEMPORARY DedicatedWorkerGlobalScope WorkerGlobalScope WorkerLocation WorkerNavigator close console
  crossOriginIsolated isSecureContext location name navigator origin postMessage reportError self`);

const EVENTS = names(`
  AbortController AbortSignal CloseEvent CustomEvent DOMException ErrorEvent Event EventTarget MessageChannel MessageEvent
  MessagePort Observable ProgressEvent PromiseRejectionEvent QuotaExceededError Subscriber addEventListener dispatchEvent
  onerror onlanguagechange onmessage onmessageerror onoffline ononline onrejectionhandled onunhandledrejection
  removeEventListener when`);

const TIME = names(`
  Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver PerformanceObserverEntryList
  PerformanceResourceTiming PerformanceServerTiming Scheduler TaskController TaskPriorityChangeEvent TaskSignal
  cancelAnimationFrame clearInterval clearTimeout performance queueMicrotask requestAnimationFrame scheduler setInterval
  setTimeout`);

const DATA = names(`
  Blob Crypto CryptoKey DOMStringList File FileList FileReader FileReaderSync FormData Headers Origin Request Response
  SubtleCrypto TextDecoder TextEncoder TrustedHTML TrustedScript TrustedScriptURL TrustedTypePolicy
  TrustedTypePolicyFactory URL URLPattern URLSearchParams atob btoa crypto structuredClone trustedTypes`);

const STREAMS = names(`
  ByteLengthQueuingStrategy CompressionStream CountQueuingStrategy DecompressionStream ReadableByteStreamController
  ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController
  ReadableStreamDefaultReader TextDecoderStream TextEncoderStream TransformStream TransformStreamDefaultController
  WritableStream WritableStreamDefaultController WritableStreamDefaultWriter`);

const MEDIA = names(`
  AudioData AudioDecoder AudioEncoder CSSImageValue CSSKeywordValue CSSMathClamp CSSMathInvert CSSMathMax CSSMathMin
  CSSMathNegate CSSMathProduct CSSMathSum CSSMathValue CSSMatrixComponent CSSNumericArray CSSNumericValue CSSPerspective
  CSSRotate CSSScale CSSSkew CSSSkewX CSSSkewY CSSStyleValue CSSTransformComponent CSSTransformValue CSSTranslate
  CSSUnitValue CSSUnparsedValue CSSVariableReferenceValue CanvasGradient CanvasPattern DOMMatrix DOMMatrixReadOnly
  DOMPoint DOMPointReadOnly DOMQuad DOMRect DOMRectReadOnly EncodedAudioChunk EncodedVideoChunk ImageBitmap
  ImageBitmapRenderingContext ImageData ImageDecoder ImageTrack ImageTrackList MediaCapabilities OffscreenCanvas
  OffscreenCanvasRenderingContext2D Path2D TextMetrics VideoColorSpace VideoDecoder VideoEncoder VideoFrame
  WebGL2RenderingContext WebGLActiveInfo WebGLBuffer WebGLContextEvent WebGLFramebuffer WebGLObject WebGLProgram
  WebGLQuery WebGLRenderbuffer WebGLRenderingContext WebGLSampler WebGLShader WebGLShaderPrecisionFormat WebGLSync
  WebGLTexture WebGLTransformFeedback WebGLUniformLocation WebGLVertexArrayObject createImageBitmap`);

const NAVIGATOR = names(`
  appCodeName appName appVersion constructor deviceMemory globalPrivacyControl hardwareConcurrency language languages
  mediaCapabilities onLine platform product userAgent userAgentData`);

/**
 * Returns a function that explains why it cannot be called. Code that only imports or wraps the real one still loads.
 * @param {string} name
 */
function stub(name) {
  function unavailable() {
    const message = `${name} is not available in the sandbox`;
    if (name === 'fetch') return Promise.reject(new TypeError(message));
    throw new Error(message);
  }
  Object.defineProperty(unavailable, 'name', { value: name });
  // A proxy prints as native code, by which the saga kit tells an undeclared `fetch` from the user's mock.
  return new Proxy(unavailable, {});
}

/**
 * Replaces each own or inherited function that is not allowed with a stub, and deletes any other such member.
 * @param {object} object
 * @param {string[]} allowed
 */
function restrict(object, allowed) {
  for (let holder = object; holder !== Object.prototype; holder = Object.getPrototypeOf(holder)) {
    for (const name of Object.getOwnPropertyNames(holder)) {
      if (allowed.includes(name)) continue;

      const isFunction = typeof Object.getOwnPropertyDescriptor(holder, name)?.value === 'function';
      const isGone = isFunction
        ? Reflect.defineProperty(holder, name, { value: stub(name) })
        : Reflect.deleteProperty(holder, name);
      if (!isGone) throw new Error(`${name} cannot be removed from the sandbox`);
    }
  }
}

/** Withholds every global and member of `navigator` that is not on the list. Throws if the browser prevents that. */
export function restrictGlobals() {
  restrict(navigator, NAVIGATOR);
  restrict(globalThis, [...LANGUAGE, ...SCOPE, ...EVENTS, ...TIME, ...DATA, ...STREAMS, ...MEDIA]);
}
