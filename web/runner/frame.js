// The script of `runner.html`, whose content security policy the workers inherit. This frame has the site's origin, so
// it only starts and ends workers, and never reads their messages.
//
// A tab may load this frame from a newer version of the site, so the format of the message is fixed.
// The worker's URL appears in stack traces, so it holds only this loader.
const LOADER = 'onmessage=({data,ports})=>{onmessage=null;Function("port",data)(ports[0])}';

addEventListener('message', ({ source, origin, data: script, ports: [workerPort, control] }) => {
  if (source !== parent || origin !== location.origin || typeof script !== 'string' || !control) return;
  // A data: URL gives the worker an opaque origin, which has no access to the site's storage.
  const worker = new Worker(`data:text/javascript,${LOADER}`, { type: 'module' });
  worker.onerror = () => control.postMessage('failed');
  control.onmessage = () => {
    worker.terminate();
    control.close();
  };
  worker.postMessage(script, [workerPort]);
});
document.documentElement.dataset.ready = '';
