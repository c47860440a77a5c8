// Original file: proto/health.proto

import type { AnswersInput as _swarm_v1_AnswersInput, Answers as _swarm_v1_Answers } from '../../swarm/v1/Answers.js';

export interface TrafficInput {
  'service'?: (string);
  'answers'?: (_swarm_v1_AnswersInput | null);
}

export interface Traffic {
  'service': (string);
  'answers': (_swarm_v1_Answers | null);
}
