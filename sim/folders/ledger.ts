/**
 * The oracle: the two rules of docs/guides/compose.md. It uses no code of the product.
 *
 * 1. What a task has written is never overwritten or deleted.
 * 2. Your edit arrives with the next deploy, or the plan says why not.
 */
import assert from 'node:assert/strict';
import type { Tree } from './tree.js';

export class Ledger {
  /** The project's files, as of the last release that has not failed. */
  release: Tree = {};
  /** The last that a task has done to each path. Undefined: it has deleted the file. */
  writes: Partial<Tree> = {};
  /** All contents that a deploy has had. Each edit and each write has a new one. */
  readonly #offered = new Set<string | undefined>();

  check(found: Tree): void {
    for (const path of Object.keys({ ...found, ...this.release, ...this.writes })) {
      const written = this.writes[path];
      if (written !== undefined) assert.equal(found[path], written, `rule 1: the task's ${path} is lost`);
      // The rules leave open whether a later release brings back a file that a task has deleted.
      else if (path in found || !(path in this.writes))
        assert.equal(found[path], this.release[path], `rule 2: ${path} is not the release's`);
    }
  }

  /** `before` and `after`: what tasks have read. */
  noteRelease(next: Tree, { before, after, warnings }: { before: Tree; after: Tree; warnings: string }): void {
    const hasData = Object.values(this.writes).some((text) => text !== undefined);
    for (const path of Object.keys({ ...this.release, ...next })) {
      // The return to an earlier version takes back an edit that may never have arrived.
      const isEdit = path in next && !this.#offered.has(next[path]);
      if (isEdit && after[path] !== next[path]) assert.ok(warnings.includes(path), `rule 2: no reason for ${path}`);
      if (hasData && path in before && !(path in after))
        assert.ok(warnings.includes(path), `${path} is deleted without a warning`);
    }
    this.noteOffer(next);
    this.release = next;
  }
  noteOffer(files: Tree): void {
    for (const text of Object.values(files)) this.#offered.add(text);
  }
}
