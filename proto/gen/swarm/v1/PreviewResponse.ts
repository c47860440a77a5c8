// Original file: proto/requests.proto

import type { ServicePreviewInput as _swarm_v1_ServicePreviewInput, ServicePreview as _swarm_v1_ServicePreview } from '../../swarm/v1/ServicePreview.js';
import type { DataProblemInput as _swarm_v1_DataProblemInput, DataProblem as _swarm_v1_DataProblem } from '../../swarm/v1/DataProblem.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from '../../swarm/v1/ServiceDowntime.js';
import type { AppUpgradePreviewInput as _swarm_v1_AppUpgradePreviewInput, AppUpgradePreview as _swarm_v1_AppUpgradePreview } from '../../swarm/v1/AppUpgradePreview.js';
import type { QuestionInput as _swarm_v1_QuestionInput, Question as _swarm_v1_Question } from '../../swarm/v1/Question.js';

export interface PreviewResponseInput {
  'services'?: (_swarm_v1_ServicePreviewInput)[];
  'ingress_addresses_missing'?: (number);
  'data_problems'?: (_swarm_v1_DataProblemInput)[];
  'downtimes'?: (_swarm_v1_ServiceDowntimeInput)[];
  'follow_warning'?: (string);
  'app_upgrade'?: (_swarm_v1_AppUpgradePreviewInput | null);
  'questions'?: (_swarm_v1_QuestionInput)[];
  '_follow_warning'?: "follow_warning";
}

export interface PreviewResponse {
  'services': (_swarm_v1_ServicePreview)[];
  'ingress_addresses_missing': (number);
  'data_problems': (_swarm_v1_DataProblem)[];
  'downtimes': (_swarm_v1_ServiceDowntime)[];
  'follow_warning'?: (string);
  'app_upgrade': (_swarm_v1_AppUpgradePreview | null);
  'questions': (_swarm_v1_Question)[];
}
