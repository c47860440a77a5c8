import { either } from './form.js';
import { accepting, field, flag, record, text } from './read.js';
import type { Reader } from './read.js';

const olderForm = record({ name: field(text, 'The older way to write `name`.') });

/**
 * Reads `external`: whether the object is managed outside the stack. The legacy form, `external: {name: …}`, also
 * contains the object's name.
 */
export const externalOrOwn: Reader<{ external: true; name?: string } | { external: false }> = accepting(
  either(flag.form, olderForm.form),
  (node, context) => {
    if (node.kind !== 'map') {
      const value = flag(node, context);
      return value === undefined ? undefined : value ? { external: true } : { external: false };
    }
    const named = olderForm(node, context);
    return named && { external: true, ...named };
  },
);
