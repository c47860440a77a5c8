import type { Millis } from '../../lib/clock.js';
import type { ContainerRun } from '../backend.js';
import type { CallRecord, CommandRecord, Site } from '../history.js';

interface Base {
  readonly at: Millis;
  readonly message: string;
}

/** The first is a loss without any consent. The others are losses that a consent does not cover. */
export type LossRule = 'lost numbers' | 'incomplete restore' | 'false promise' | 'harmful advice';

/** A broken rule, with the facts by which known-failures.ts recognizes its cause. README.md states the rules. */
export type Violation = Base &
  (
    | {
        readonly rule: LossRule;
        readonly site: Site;
        /** The servers that have confirmed the first lost number, and that lacks it. Unset for a clustered store. */
        readonly writer: ContainerRun | undefined;
        readonly reader: ContainerRun | undefined;
        readonly write: CallRecord;
        readonly read: CallRecord;
      }
    | { readonly rule: 'two servers' | 'displaced server'; readonly first: ContainerRun; readonly second: ContainerRun }
    | { readonly rule: 'damaged database'; readonly site: Site; readonly server: ContainerRun | undefined }
    | {
        readonly rule: 'invented numbers' | 'no failover' | 'older version' | 'wrong version' | 'lasting mistake';
        readonly site: Site;
      }
    | {
        readonly rule:
          | 'needless refusal'
          | 'needless question'
          | 'no effect'
          | 'no backup'
          | 'missing backup'
          | 'false suspicion'
          | 'false alarm';
        readonly command: CommandRecord;
      }
    | { readonly rule: 'missed schedule' | 'unsaved data'; readonly volume: string }
    | { readonly rule: 'separated volume'; readonly directories: readonly string[] }
    | { readonly rule: 'unannounced failures'; readonly site: Site; readonly calls: readonly CallRecord[] }
    | { readonly rule: 'failed rollback' | 'no recovery'; readonly site: Site; readonly output: string }
    | {
        readonly rule:
          | 'crowded disk'
          | 'useless rehearsal'
          | 'copy left'
          | 'silent push'
          | 'refused project'
          | 'unexpected error';
      }
  );
