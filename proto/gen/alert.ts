import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { IncidentInput as _swarm_v1_IncidentInput, Incident as _swarm_v1_Incident } from './swarm/v1/Incident.js';
import type { NoticeInput as _swarm_v1_NoticeInput, Notice as _swarm_v1_Notice } from './swarm/v1/Notice.js';
import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from './swarm/v1/Silence.js';
import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from './swarm/v1/Version.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      Incident: MessageTypeDefinition<_swarm_v1_IncidentInput, _swarm_v1_Incident>
      Notice: MessageTypeDefinition<_swarm_v1_NoticeInput, _swarm_v1_Notice>
      Severity: EnumTypeDefinition
      Silence: MessageTypeDefinition<_swarm_v1_SilenceInput, _swarm_v1_Silence>
      Version: MessageTypeDefinition<_swarm_v1_VersionInput, _swarm_v1_Version>
    }
  }
}

