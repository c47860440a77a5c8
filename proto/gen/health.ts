import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AnswersInput as _swarm_v1_AnswersInput, Answers as _swarm_v1_Answers } from './swarm/v1/Answers.js';
import type { EndSilenceRequestInput as _swarm_v1_EndSilenceRequestInput, EndSilenceRequest as _swarm_v1_EndSilenceRequest } from './swarm/v1/EndSilenceRequest.js';
import type { GetHealthRequestInput as _swarm_v1_GetHealthRequestInput, GetHealthRequest as _swarm_v1_GetHealthRequest } from './swarm/v1/GetHealthRequest.js';
import type { HealthInput as _swarm_v1_HealthInput, Health as _swarm_v1_Health } from './swarm/v1/Health.js';
import type { IncidentInput as _swarm_v1_IncidentInput, Incident as _swarm_v1_Incident } from './swarm/v1/Incident.js';
import type { ListSilencesRequestInput as _swarm_v1_ListSilencesRequestInput, ListSilencesRequest as _swarm_v1_ListSilencesRequest } from './swarm/v1/ListSilencesRequest.js';
import type { ListSilencesResponseInput as _swarm_v1_ListSilencesResponseInput, ListSilencesResponse as _swarm_v1_ListSilencesResponse } from './swarm/v1/ListSilencesResponse.js';
import type { NoticeInput as _swarm_v1_NoticeInput, Notice as _swarm_v1_Notice } from './swarm/v1/Notice.js';
import type { ProblemInput as _swarm_v1_ProblemInput, Problem as _swarm_v1_Problem } from './swarm/v1/Problem.js';
import type { SetSilenceRequestInput as _swarm_v1_SetSilenceRequestInput, SetSilenceRequest as _swarm_v1_SetSilenceRequest } from './swarm/v1/SetSilenceRequest.js';
import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from './swarm/v1/Silence.js';
import type { TrafficInput as _swarm_v1_TrafficInput, Traffic as _swarm_v1_Traffic } from './swarm/v1/Traffic.js';
import type { TrialInput as _swarm_v1_TrialInput, Trial as _swarm_v1_Trial } from './swarm/v1/Trial.js';
import type { TroubleInput as _swarm_v1_TroubleInput, Trouble as _swarm_v1_Trouble } from './swarm/v1/Trouble.js';
import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from './swarm/v1/Version.js';
import type { WayBackInput as _swarm_v1_WayBackInput, WayBack as _swarm_v1_WayBack } from './swarm/v1/WayBack.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      Answers: MessageTypeDefinition<_swarm_v1_AnswersInput, _swarm_v1_Answers>
      EndSilenceRequest: MessageTypeDefinition<_swarm_v1_EndSilenceRequestInput, _swarm_v1_EndSilenceRequest>
      GetHealthRequest: MessageTypeDefinition<_swarm_v1_GetHealthRequestInput, _swarm_v1_GetHealthRequest>
      Health: MessageTypeDefinition<_swarm_v1_HealthInput, _swarm_v1_Health>
      Incident: MessageTypeDefinition<_swarm_v1_IncidentInput, _swarm_v1_Incident>
      ListSilencesRequest: MessageTypeDefinition<_swarm_v1_ListSilencesRequestInput, _swarm_v1_ListSilencesRequest>
      ListSilencesResponse: MessageTypeDefinition<_swarm_v1_ListSilencesResponseInput, _swarm_v1_ListSilencesResponse>
      Notice: MessageTypeDefinition<_swarm_v1_NoticeInput, _swarm_v1_Notice>
      Problem: MessageTypeDefinition<_swarm_v1_ProblemInput, _swarm_v1_Problem>
      SetSilenceRequest: MessageTypeDefinition<_swarm_v1_SetSilenceRequestInput, _swarm_v1_SetSilenceRequest>
      Severity: EnumTypeDefinition
      Silence: MessageTypeDefinition<_swarm_v1_SilenceInput, _swarm_v1_Silence>
      Traffic: MessageTypeDefinition<_swarm_v1_TrafficInput, _swarm_v1_Traffic>
      Trial: MessageTypeDefinition<_swarm_v1_TrialInput, _swarm_v1_Trial>
      Trouble: MessageTypeDefinition<_swarm_v1_TroubleInput, _swarm_v1_Trouble>
      Version: MessageTypeDefinition<_swarm_v1_VersionInput, _swarm_v1_Version>
      WayBack: MessageTypeDefinition<_swarm_v1_WayBackInput, _swarm_v1_WayBack>
    }
  }
}

