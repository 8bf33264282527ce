// Makes an export of all work in Chromium, for the other engines to import.
import { setSource } from '../harness/editor.mjs';
import { button } from '../harness/play.mjs';
import { download } from '../harness/programs.mjs';
import { sharedBrowser } from '../harness/shared-browser.mjs';

const chromium = sharedBrowser();

/** The query makes a browser load each page afresh. */
const DOCUMENTS = ['?lab#/lab/own', '?program#/program/javascript', '?design#/design'].map((page, index) => ({
  address: `lab.html${page}`,
  source: `// Zoë's “document” № ${index} 🧾`,
}));

/**
 * Writes some documents, and returns them with the text of their export.
 * @param {string} url
 */
export async function chromiumExport(url) {
  const context = await chromium.newContext();
  const page = await context.newPage();
  for (const { address, source } of DOCUMENTS) {
    await page.goto(url + address);
    await setSource(page, source);
  }
  await button(page, 'Files').click();
  const { text } = await download(page, page.getByRole('button', { name: /^Export all my work/ }));
  await context.close();
  return { text, documents: DOCUMENTS };
}
