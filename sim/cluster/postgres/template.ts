/** Recognizes the product's statements, by what its own functions return for sample arguments. */

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** Returns a pattern for the start of an input. It has a named group wherever `text` has one of the `samples`. */
export function templateOf(text: string, samples: Readonly<Record<string, string>>): RegExp {
  let source = escaped(text);
  for (const [name, sample] of Object.entries(samples)) {
    let uses = 0;
    source = source.replaceAll(escaped(sample), () => (uses++ === 0 ? `(?<${name}>[^\\s'"]*)` : `\\k<${name}>`));
  }
  return new RegExp(`^${source}`);
}
