/** What lists for people say about a copy of a volume. `inspect` and JSON show the stored states instead. */
import { listDoubtKinds, type DoubtKind } from './doubts.js';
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

export function summarizeCopy({ volume, state }: Pick<KnownCopy, 'volume' | 'state'>): CopySummary {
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
