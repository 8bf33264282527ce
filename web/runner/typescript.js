// Turns TypeScript into JavaScript with the same line numbers, and gives the saga kit its parser.
import { parse } from 'acorn';
import { transform } from 'sucrase';

export { parse };

/**
 * Returns a program without its types. JavaScript, and text that is neither language, is unchanged.
 * @param {string} source
 */
export function withoutTypes(source) {
  try {
    // Some JavaScript, such as `a < b > (c)`, has another meaning as TypeScript.
    parse(source, { ecmaVersion: 'latest', sourceType: 'module' });
    return source;
  } catch {
    try {
      return transform(source, { transforms: ['typescript'], disableESTransforms: true, production: true }).code;
    } catch {
      return source;
    }
  }
}
