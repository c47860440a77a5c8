// Original file: proto/relay.proto

import type { RelayBeatInput as _swarm_v1_RelayBeatInput, RelayBeat as _swarm_v1_RelayBeat } from '../../swarm/v1/RelayBeat.js';
import type { SessionArrivalInput as _swarm_v1_SessionArrivalInput, SessionArrival as _swarm_v1_SessionArrival } from '../../swarm/v1/SessionArrival.js';
import type { AgentMessageInput as _swarm_v1_AgentMessageInput, AgentMessage as _swarm_v1_AgentMessage } from '../../swarm/v1/AgentMessage.js';
import type { CheckedNetworksInput as _swarm_v1_CheckedNetworksInput, CheckedNetworks as _swarm_v1_CheckedNetworks } from '../../swarm/v1/CheckedNetworks.js';
import type { SessionBusyInput as _swarm_v1_SessionBusyInput, SessionBusy as _swarm_v1_SessionBusy } from '../../swarm/v1/SessionBusy.js';
import type { SessionDepartureInput as _swarm_v1_SessionDepartureInput, SessionDeparture as _swarm_v1_SessionDeparture } from '../../swarm/v1/SessionDeparture.js';
import type { InForceQuestionInput as _swarm_v1_InForceQuestionInput, InForceQuestion as _swarm_v1_InForceQuestion } from '../../swarm/v1/InForceQuestion.js';
import type { InForceAnswerInput as _swarm_v1_InForceAnswerInput, InForceAnswer as _swarm_v1_InForceAnswer } from '../../swarm/v1/InForceAnswer.js';

export interface ToLeaderInput {
  'node_id'?: (string);
  'session_id'?: (string);
  'beat'?: (_swarm_v1_RelayBeatInput | null);
  'arrival'?: (_swarm_v1_SessionArrivalInput | null);
  'agent_message'?: (_swarm_v1_AgentMessageInput | null);
  'checked'?: (_swarm_v1_CheckedNetworksInput | null);
  'busy'?: (_swarm_v1_SessionBusyInput | null);
  'departure'?: (_swarm_v1_SessionDepartureInput | null);
  'question'?: (_swarm_v1_InForceQuestionInput | null);
  'answer'?: (_swarm_v1_InForceAnswerInput | null);
  'message'?: "beat"|"arrival"|"agent_message"|"checked"|"busy"|"departure"|"question"|"answer";
}

export interface ToLeader {
  'node_id': (string);
  'session_id': (string);
  'beat'?: (_swarm_v1_RelayBeat | null);
  'arrival'?: (_swarm_v1_SessionArrival | null);
  'agent_message'?: (_swarm_v1_AgentMessage | null);
  'checked'?: (_swarm_v1_CheckedNetworks | null);
  'busy'?: (_swarm_v1_SessionBusy | null);
  'departure'?: (_swarm_v1_SessionDeparture | null);
  'question'?: (_swarm_v1_InForceQuestion | null);
  'answer'?: (_swarm_v1_InForceAnswer | null);
}
