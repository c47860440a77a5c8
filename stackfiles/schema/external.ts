import { either } from './form.js';
import { defineReader, field, flag, record, text } from './read.js';
import type { ValueReader } from './read.js';

const legacyReader = record({ name: field(text, 'The older way to write `name`.') });

/**
 * Reads the key `external` of a network, volume, secret or config in a stack file: whether the object is managed
 * outside the stack. The legacy form, `external: {name: …}`, also contains the object's name. Returns undefined for an
 * invalid value. A `ValueReader` parses one YAML value, and its `form` describes the syntax that it accepts. `flag` is
 * the reader for booleans.
 */
export const externalOption: ValueReader<{ external: true; name?: string } | { external: false }> = defineReader(
  either(flag.form, legacyReader.form),
  (node, context) => {
    if (node.kind !== 'map') {
      const value = flag(node, context);
      return value === undefined ? undefined : value ? { external: true } : { external: false };
    }
    const legacy = legacyReader(node, context);
    return legacy && { external: true, ...legacy };
  },
);
