// Runs before anything of the page is painted, and decides what is.
// The page holds the run of a first visit, which is not what every address asks for.
const page = document.documentElement;
// What opens any other run is got with the program, not after it. The build fills in its files.
const { src, dataset } = document.currentScript;
const opening = dataset.opening.split(' ');
if (!['', '#', '#/'].includes(location.hash)) {
  page.dataset.asked = '';
  for (const file of opening) {
    const link = document.createElement('link');
    Object.assign(link, { rel: 'preload', href: new URL(file, src), as: 'fetch', crossOrigin: 'anonymous' });
    document.head.append(link);
  }
}
try {
  // As `use_theme.rs` keeps it.
  page.dataset.theme = localStorage.getItem('coordinator-theme') ?? 'system';
} catch {
  // The browser lets nothing be kept: the page is in the colours of the system.
}
