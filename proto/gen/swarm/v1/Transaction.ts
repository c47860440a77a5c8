// Original file: proto/store.proto

import type { ChangeInput as _swarm_v1_ChangeInput, Change as _swarm_v1_Change } from '../../swarm/v1/Change.js';
import type { OriginInput as _swarm_v1_OriginInput, Origin as _swarm_v1_Origin } from '../../swarm/v1/Origin.js';
import type { TimelineEntryInput as _swarm_v1_TimelineEntryInput, TimelineEntry as _swarm_v1_TimelineEntry } from '../../swarm/v1/TimelineEntry.js';

export interface TransactionInput {
  'changes'?: (_swarm_v1_ChangeInput)[];
  'origin'?: (_swarm_v1_OriginInput | null);
  'notes'?: (_swarm_v1_TimelineEntryInput)[];
  'keeps_spec_versions'?: (boolean);
}

export interface Transaction {
  'changes': (_swarm_v1_Change)[];
  'origin': (_swarm_v1_Origin | null);
  'notes': (_swarm_v1_TimelineEntry)[];
  'keeps_spec_versions': (boolean);
}
