// Original file: proto/stack-backup.proto

import type { BackupSetInput as _swarm_v1_BackupSetInput, BackupSet as _swarm_v1_BackupSet } from '../../swarm/v1/BackupSet.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from '../../swarm/v1/ServiceDowntime.js';
import type { QuestionInput as _swarm_v1_QuestionInput, Question as _swarm_v1_Question } from '../../swarm/v1/Question.js';

export interface _swarm_v1_RestoreStackResponse_StepInput {
  'kind'?: (string);
  'name'?: (string);
  'action'?: (string);
  'detail'?: (string);
}

export interface _swarm_v1_RestoreStackResponse_Step {
  'kind': (string);
  'name': (string);
  'action': (string);
  'detail': (string);
}

export interface RestoreStackResponseInput {
  'set'?: (_swarm_v1_BackupSetInput | null);
  'stack'?: (string);
  'steps'?: (_swarm_v1_RestoreStackResponse_StepInput)[];
  'warnings'?: (string)[];
  'replaces'?: (boolean);
  'operation_id'?: (string);
  'downtimes'?: (_swarm_v1_ServiceDowntimeInput)[];
  'questions'?: (_swarm_v1_QuestionInput)[];
}

export interface RestoreStackResponse {
  'set': (_swarm_v1_BackupSet | null);
  'stack': (string);
  'steps': (_swarm_v1_RestoreStackResponse_Step)[];
  'warnings': (string)[];
  'replaces': (boolean);
  'operation_id': (string);
  'downtimes': (_swarm_v1_ServiceDowntime)[];
  'questions': (_swarm_v1_Question)[];
}
