/** What lists for people say about a copy of a volume. `inspect` and JSON show the stored states instead. */
import { listDoubtKinds, type DoubtKind } from './doubts.js';
import { isTrueCopyLost, listFallbacks } from './fallbacks.js';
import type { KnownCopy } from './refs.js';

export type CopyStatus = 'in use' | 'old' | 'needs a decision';

export interface CopySummary {
  status: CopyStatus;
  /** A few words that follow the status in brackets, or "" if the status says it all. */
  remark: string;
}

/** A split is absent, since it is the other copy that needs the decision. */
const DOUBT_REMARKS: Partial<Record<DoubtKind, string>> = {
  unanswered: 'a node with other data does not answer',
  missing: 'missing',
  bypassed: 'its tasks use other copies',
};

export type CopyView = Parameters<typeof listFallbacks>[1];

/** Whether the true copy is lost, and nothing has newer data than this one. */
function isBestFallback({ volume, nodeId, name }: KnownCopy, view: CopyView): boolean {
  const [best] = isTrueCopyLost(volume, view) && name === volume.name ? listFallbacks(volume, view) : [];
  return best?.kind === 'copy' && best.nodeId === nodeId;
}

export function summarizeCopy(copy: KnownCopy, view: CopyView): CopySummary {
  const { volume, state } = copy;
  if (isBestFallback(copy, view)) return { status: 'needs a decision', remark: 'the newest data that is left' };
  switch (state) {
    case 'stale':
      return { status: 'old', remark: '' };
    case 'copied':
      return { status: 'old', remark: 'copied by hand' };
    case 'split':
      return { status: 'needs a decision', remark: 'may have other data' };
    case 'true': {
      const [doubt] = listDoubtKinds(volume).flatMap((kind) => DOUBT_REMARKS[kind] ?? []);
      if (doubt !== undefined) return { status: 'needs a decision', remark: doubt };
      // Never "old", which would invite a user to delete what may be the only copy.
      return { status: 'in use', remark: volume.in_use ? '' : 'no service now' };
    }
  }
}
