// Original file: proto/health.proto

import type { AnswersInput as _swarm_v1_AnswersInput, Answers as _swarm_v1_Answers } from '../../swarm/v1/Answers.js';
import type { WayBackInput as _swarm_v1_WayBackInput, WayBack as _swarm_v1_WayBack } from '../../swarm/v1/WayBack.js';

export interface TrialInput {
  'service'?: (string);
  'stable'?: (_swarm_v1_AnswersInput | null);
  'canary'?: (_swarm_v1_AnswersInput | null);
  'abort'?: (_swarm_v1_WayBackInput | null);
}

export interface Trial {
  'service': (string);
  'stable': (_swarm_v1_Answers | null);
  'canary': (_swarm_v1_Answers | null);
  'abort': (_swarm_v1_WayBack | null);
}
