import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AddAlertChannelRequestInput as _swarm_v1_AddAlertChannelRequestInput, AddAlertChannelRequest as _swarm_v1_AddAlertChannelRequest } from './swarm/v1/AddAlertChannelRequest.js';
import type { AddAlertChannelResponseInput as _swarm_v1_AddAlertChannelResponseInput, AddAlertChannelResponse as _swarm_v1_AddAlertChannelResponse } from './swarm/v1/AddAlertChannelResponse.js';
import type { AlertChannelInput as _swarm_v1_AlertChannelInput, AlertChannel as _swarm_v1_AlertChannel } from './swarm/v1/AlertChannel.js';
import type { AlertChannelSpecInput as _swarm_v1_AlertChannelSpecInput, AlertChannelSpec as _swarm_v1_AlertChannelSpec } from './swarm/v1/AlertChannelSpec.js';
import type { AlertChannelStatusInput as _swarm_v1_AlertChannelStatusInput, AlertChannelStatus as _swarm_v1_AlertChannelStatus } from './swarm/v1/AlertChannelStatus.js';
import type { GetOutageRequestInput as _swarm_v1_GetOutageRequestInput, GetOutageRequest as _swarm_v1_GetOutageRequest } from './swarm/v1/GetOutageRequest.js';
import type { GetOutageResponseInput as _swarm_v1_GetOutageResponseInput, GetOutageResponse as _swarm_v1_GetOutageResponse } from './swarm/v1/GetOutageResponse.js';
import type { IncidentInput as _swarm_v1_IncidentInput, Incident as _swarm_v1_Incident } from './swarm/v1/Incident.js';
import type { ListAlertChannelsRequestInput as _swarm_v1_ListAlertChannelsRequestInput, ListAlertChannelsRequest as _swarm_v1_ListAlertChannelsRequest } from './swarm/v1/ListAlertChannelsRequest.js';
import type { ListAlertChannelsResponseInput as _swarm_v1_ListAlertChannelsResponseInput, ListAlertChannelsResponse as _swarm_v1_ListAlertChannelsResponse } from './swarm/v1/ListAlertChannelsResponse.js';
import type { NoticeInput as _swarm_v1_NoticeInput, Notice as _swarm_v1_Notice } from './swarm/v1/Notice.js';
import type { OutagesClient as _swarm_v1_OutagesClient, OutagesDefinition as _swarm_v1_OutagesDefinition } from './swarm/v1/Outages.js';
import type { RemoveAlertChannelResponseInput as _swarm_v1_RemoveAlertChannelResponseInput, RemoveAlertChannelResponse as _swarm_v1_RemoveAlertChannelResponse } from './swarm/v1/RemoveAlertChannelResponse.js';
import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from './swarm/v1/Silence.js';
import type { TestAlertChannelResponseInput as _swarm_v1_TestAlertChannelResponseInput, TestAlertChannelResponse as _swarm_v1_TestAlertChannelResponse } from './swarm/v1/TestAlertChannelResponse.js';
import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from './swarm/v1/Version.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AddAlertChannelRequest: MessageTypeDefinition<_swarm_v1_AddAlertChannelRequestInput, _swarm_v1_AddAlertChannelRequest>
      AddAlertChannelResponse: MessageTypeDefinition<_swarm_v1_AddAlertChannelResponseInput, _swarm_v1_AddAlertChannelResponse>
      AlertChannel: MessageTypeDefinition<_swarm_v1_AlertChannelInput, _swarm_v1_AlertChannel>
      AlertChannelSpec: MessageTypeDefinition<_swarm_v1_AlertChannelSpecInput, _swarm_v1_AlertChannelSpec>
      AlertChannelStatus: MessageTypeDefinition<_swarm_v1_AlertChannelStatusInput, _swarm_v1_AlertChannelStatus>
      GetOutageRequest: MessageTypeDefinition<_swarm_v1_GetOutageRequestInput, _swarm_v1_GetOutageRequest>
      GetOutageResponse: MessageTypeDefinition<_swarm_v1_GetOutageResponseInput, _swarm_v1_GetOutageResponse>
      Incident: MessageTypeDefinition<_swarm_v1_IncidentInput, _swarm_v1_Incident>
      ListAlertChannelsRequest: MessageTypeDefinition<_swarm_v1_ListAlertChannelsRequestInput, _swarm_v1_ListAlertChannelsRequest>
      ListAlertChannelsResponse: MessageTypeDefinition<_swarm_v1_ListAlertChannelsResponseInput, _swarm_v1_ListAlertChannelsResponse>
      Notice: MessageTypeDefinition<_swarm_v1_NoticeInput, _swarm_v1_Notice>
      Outages: SubtypeConstructor<typeof grpc.Client, _swarm_v1_OutagesClient> & { service: _swarm_v1_OutagesDefinition }
      RemoveAlertChannelResponse: MessageTypeDefinition<_swarm_v1_RemoveAlertChannelResponseInput, _swarm_v1_RemoveAlertChannelResponse>
      Severity: EnumTypeDefinition
      Silence: MessageTypeDefinition<_swarm_v1_SilenceInput, _swarm_v1_Silence>
      TestAlertChannelResponse: MessageTypeDefinition<_swarm_v1_TestAlertChannelResponseInput, _swarm_v1_TestAlertChannelResponse>
      Version: MessageTypeDefinition<_swarm_v1_VersionInput, _swarm_v1_Version>
    }
  }
}

