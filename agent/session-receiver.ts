/**
 * Checks the sequence numbers of a session's messages, and dispatches the messages to the agent's components. A session
 * is the stream between this agent and a manager, and begins with the manager's `welcome` message. Assignments arrive
 * as a full set, which may be split into parts, and then as increments. They also carry "network records", from which
 * the node configures its overlay networks.
 */
import { must } from '../lib/assert.js';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { Assignments } from '../proto/gen/swarm/v1/Assignments.js';
import type { LogRules } from '../proto/gen/swarm/v1/LogRules.js';
import type { ManagerList } from '../proto/gen/swarm/v1/ManagerList.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';
import type { NetworkCheck } from '../proto/gen/swarm/v1/NetworkCheck.js';
import type { NetworkPosition } from '../proto/gen/swarm/v1/NetworkPosition.js';
import type { TunnelRequest } from '../proto/gen/swarm/v1/TunnelRequest.js';
import { mergeNetworkChanges } from '../proto/network-changes.js';
import { RecordUnpacker } from '../proto/packed-records.js';
import type { ManagerConnection } from './manager-connection.js';
import type { StatusReporter } from './reporter.js';

export type SessionSender = (message: AgentMessageInput) => void;

export interface SessionHandlers {
  /** `reply` sends to the manager that sent these assignments, or nowhere once that session has ended. */
  onAssignments(assignments: Assignments, reply: SessionSender): void;
  /** `addr` is the manager that has sent the list. */
  onManagers(managers: ManagerList, addr: string): void;
  /**
   * Called when a manager asks which network configuration is in effect on this node. `sequence` is the number of the
   * manager's last assignments.
   */
  onNetworkCheck(check: NetworkCheck, sequence: number, reply: SessionSender): void;
  /** Called with the rules that say whose logs this node archives on its disk. */
  onLogRules(rules: LogRules): void;
  /**
   * Called when a manager asks this node to open a connection (a "tunnel") to it, through which the manager reaches the
   * node's engine, as for `swarm exec`.
   */
  onTunnelRequest(request: TunnelRequest): void;
  /**
   * Called when a manager reports that this machine is a clone of a node that is already connected. Repeated with each
   * connection attempt.
   */
  onCopied(reason: Error): void;
  /** Called each time a manager refuses this node because it was removed from the cluster. */
  onRemoved(): void;
  /** Called when a session has begun, and again when it continues under a leader that knows nothing of it yet. */
  onSessionStarted(): void;
  /**
   * Called when the managers confirm that no node sends new connections to this node's tasks any more. The agent asks
   * for that with a `withdrawal_request`, before its tasks stop.
   */
  onWithdrawalAck(): void;
  onSessionEnded(): void;
}

/** One instance serves all sessions of the agent. */
export class SessionReceiver {
  /** Up to which point this node has the network records. A new session can resume from there. Null if unknown. */
  networkPosition: NetworkPosition | null = null;
  readonly #handlers: SessionHandlers;
  readonly #reporter: StatusReporter;

  constructor(handlers: SessionHandlers, reporter: StatusReporter) {
    this.#handlers = handlers;
    this.#reporter = reporter;
  }

  /** Returns the handler for the messages of one connection. */
  listen(connection: ManagerConnection): (message: ManagerMessage) => void {
    const handlers = this.#handlers;
    const { addr } = connection;
    const reply: SessionSender = (message) => connection.send(message);
    const unpacker = new RecordUnpacker();
    let sequence = 0;
    let parts: Assignments[] = []; // parts of a full set
    const onAssignments = (assignments: Assignments): void => {
      const isExpected = assignments.kind !== 'increment' || (sequence > 0 && parts.length === 0);
      const isInSequence = assignments.sequence === sequence + 1 && isExpected;
      if (!isInSequence)
        return connection.end(swarmError('OUT_OF_SEQUENCE', { got: assignments.sequence, last: sequence }));
      sequence = assignments.sequence;
      try {
        if (assignments.networks) unpacker.unpack(assignments.packed_records, assignments.networks);
      } catch (error) {
        const detail = `its network records cannot be read: ${getErrorMessage(error)}`;
        return connection.end(swarmError('UNREACHABLE', { addr, detail }));
      }
      parts.push(assignments);
      if (assignments.kind === 'part') return;
      const complete = joinParts(parts);
      this.networkPosition = computeNetworkPosition(complete, this.networkPosition);
      handlers.onAssignments(complete, reply);
      parts = [];
    };
    return (message) => {
      if (message.welcome) {
        this.#reporter.connect((status_report) => reply({ status_report }));
        handlers.onSessionStarted();
      } else if (message.assignments) onAssignments(message.assignments);
      else if (message.status_ack) this.#reporter.handleAck(message.status_ack.sequence);
      else if (message.withdrawal_ack) handlers.onWithdrawalAck();
      else if (message.log_rules) handlers.onLogRules(message.log_rules);
      else if (message.tunnel_request) handlers.onTunnelRequest(message.tunnel_request);
      else if (message.managers) handlers.onManagers(message.managers, addr);
      else if (message.network_check) handlers.onNetworkCheck(message.network_check, sequence, reply);
    };
  }
}

/**
 * Joins the messages into which a full set of assignments was split. `project_versions` identifies the versions of the
 * local files that were uploaded with the stacks.
 */
function joinParts(parts: readonly Assignments[]): Assignments {
  const last = must(parts.at(-1), 'a message');
  if (parts.length === 1) return last;
  const networks = parts.flatMap((part) => part.networks ?? []);
  return {
    ...last,
    update_tasks: parts.flatMap((part) => part.update_tasks),
    update_secrets: parts.flatMap((part) => part.update_secrets),
    update_configs: parts.flatMap((part) => part.update_configs),
    project_versions: parts.find((part) => part.project_versions)?.project_versions ?? null,
    networks: networks.length > 0 ? mergeNetworkChanges(networks) : null,
    network_position: parts.findLast((part) => part.networks)?.network_position ?? null,
  };
}

/**
 * Returns how far this node has received the network records after a message. The position's `index` is an index of the
 * cluster store, and its `source` names the raft group and the manager's version. If the received `source` is empty,
 * the previous source still applies, and only the index is updated.
 */
function computeNetworkPosition(
  { networks, network_position: received }: Assignments,
  before: NetworkPosition | null,
): NetworkPosition | null {
  if (!networks) return before;
  return received?.source === '' ? before && { ...before, index: received.index } : received;
}
