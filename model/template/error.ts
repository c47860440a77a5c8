/**
 * An error in a Go template, with its position. The template's text may be a secret, so the message quotes at most one
 * identifier from it.
 */
export class TemplateError extends Error {
  override readonly name = 'TemplateError';
  /** The offset in the template's source. */
  readonly at: number;

  constructor(at: number, detail: string) {
    super(detail);
    this.at = at;
  }
  /** Returns "line:column", both counted from 1. */
  formatPosition(source: string): string {
    const before = source.slice(0, this.at).split('\n');
    return `${before.length}:${(before.at(-1)?.length ?? 0) + 1}`;
  }
}
