// Original file: proto/dispatcher.proto

import type { WelcomeInput as _swarm_v1_WelcomeInput, Welcome as _swarm_v1_Welcome } from '../../swarm/v1/Welcome.js';
import type { AssignmentsInput as _swarm_v1_AssignmentsInput, Assignments as _swarm_v1_Assignments } from '../../swarm/v1/Assignments.js';
import type { StatusAckInput as _swarm_v1_StatusAckInput, StatusAck as _swarm_v1_StatusAck } from '../../swarm/v1/StatusAck.js';
import type { ManagerListInput as _swarm_v1_ManagerListInput, ManagerList as _swarm_v1_ManagerList } from '../../swarm/v1/ManagerList.js';
import type { NetworkCheckInput as _swarm_v1_NetworkCheckInput, NetworkCheck as _swarm_v1_NetworkCheck } from '../../swarm/v1/NetworkCheck.js';
import type { HeartbeatResponseInput as _swarm_v1_HeartbeatResponseInput, HeartbeatResponse as _swarm_v1_HeartbeatResponse } from '../../swarm/v1/HeartbeatResponse.js';
import type { TunnelRequestInput as _swarm_v1_TunnelRequestInput, TunnelRequest as _swarm_v1_TunnelRequest } from '../../swarm/v1/TunnelRequest.js';
import type { WithdrawalAckInput as _swarm_v1_WithdrawalAckInput, WithdrawalAck as _swarm_v1_WithdrawalAck } from '../../swarm/v1/WithdrawalAck.js';
import type { LogRulesInput as _swarm_v1_LogRulesInput, LogRules as _swarm_v1_LogRules } from '../../swarm/v1/LogRules.js';

export interface ManagerMessageInput {
  'welcome'?: (_swarm_v1_WelcomeInput | null);
  'assignments'?: (_swarm_v1_AssignmentsInput | null);
  'status_ack'?: (_swarm_v1_StatusAckInput | null);
  'managers'?: (_swarm_v1_ManagerListInput | null);
  'network_check'?: (_swarm_v1_NetworkCheckInput | null);
  'heartbeat'?: (_swarm_v1_HeartbeatResponseInput | null);
  'tunnel_request'?: (_swarm_v1_TunnelRequestInput | null);
  'withdrawal_ack'?: (_swarm_v1_WithdrawalAckInput | null);
  'log_rules'?: (_swarm_v1_LogRulesInput | null);
  'message'?: "welcome"|"assignments"|"status_ack"|"managers"|"network_check"|"tunnel_request"|"withdrawal_ack"|"log_rules"|"heartbeat";
}

export interface ManagerMessage {
  'welcome'?: (_swarm_v1_Welcome | null);
  'assignments'?: (_swarm_v1_Assignments | null);
  'status_ack'?: (_swarm_v1_StatusAck | null);
  'managers'?: (_swarm_v1_ManagerList | null);
  'network_check'?: (_swarm_v1_NetworkCheck | null);
  'heartbeat'?: (_swarm_v1_HeartbeatResponse | null);
  'tunnel_request'?: (_swarm_v1_TunnelRequest | null);
  'withdrawal_ack'?: (_swarm_v1_WithdrawalAck | null);
  'log_rules'?: (_swarm_v1_LogRules | null);
}
