import type { Millis } from '../../lib/clock.js';
import type { ContainerRun } from '../backend.js';
import type { CallRecord, Site } from '../history.js';

interface Base {
  readonly at: Millis;
  readonly message: string;
}

/** A broken rule, with the facts by which known-failures.ts recognizes its cause. README.md states the rules. */
export type Violation = Base &
  (
    | {
        readonly rule: 'lost numbers';
        readonly site: Site;
        /** The servers that have confirmed the first lost number, and that lacks it. Unset for a clustered store. */
        readonly writer: ContainerRun | undefined;
        readonly reader: ContainerRun | undefined;
        readonly write: CallRecord;
        readonly read: CallRecord;
      }
    | { readonly rule: 'two servers' | 'displaced server'; readonly first: ContainerRun; readonly second: ContainerRun }
    | { readonly rule: 'damaged database'; readonly site: Site }
    | { readonly rule: 'separated volume'; readonly directories: readonly string[] }
    | { readonly rule: 'unannounced failures'; readonly site: Site; readonly calls: readonly CallRecord[] }
    | { readonly rule: 'failed rollback' | 'no recovery'; readonly site: Site; readonly output: string }
    | { readonly rule: 'refused project' | 'unexpected error' }
  );
