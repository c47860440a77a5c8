// Original file: proto/relay.proto

import type { StoreIndexInput as _swarm_v1_StoreIndexInput, StoreIndex as _swarm_v1_StoreIndex } from '../../swarm/v1/StoreIndex.js';
import type { SessionEndInput as _swarm_v1_SessionEndInput, SessionEnd as _swarm_v1_SessionEnd } from '../../swarm/v1/SessionEnd.js';
import type { StatusAckInput as _swarm_v1_StatusAckInput, StatusAck as _swarm_v1_StatusAck } from '../../swarm/v1/StatusAck.js';
import type { InForceQuestionInput as _swarm_v1_InForceQuestionInput, InForceQuestion as _swarm_v1_InForceQuestion } from '../../swarm/v1/InForceQuestion.js';
import type { InForceAnswerInput as _swarm_v1_InForceAnswerInput, InForceAnswer as _swarm_v1_InForceAnswer } from '../../swarm/v1/InForceAnswer.js';

export interface FromLeaderInput {
  'session_id'?: (string);
  'beat'?: (_swarm_v1_StoreIndexInput | null);
  'admitted'?: (_swarm_v1_StoreIndexInput | null);
  'end'?: (_swarm_v1_SessionEndInput | null);
  'stored'?: (_swarm_v1_StatusAckInput | null);
  'manager_message'?: (Buffer | Uint8Array | string);
  'question'?: (_swarm_v1_InForceQuestionInput | null);
  'answer'?: (_swarm_v1_InForceAnswerInput | null);
  'message'?: "beat"|"admitted"|"end"|"stored"|"manager_message"|"question"|"answer";
}

export interface FromLeader {
  'session_id': (string);
  'beat'?: (_swarm_v1_StoreIndex | null);
  'admitted'?: (_swarm_v1_StoreIndex | null);
  'end'?: (_swarm_v1_SessionEnd | null);
  'stored'?: (_swarm_v1_StatusAck | null);
  'manager_message'?: (Buffer);
  'question'?: (_swarm_v1_InForceQuestion | null);
  'answer'?: (_swarm_v1_InForceAnswer | null);
}
