/** The interface through which an agent connects to managers. transport-grpc.ts implements it. */
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';

/** Connects to a manager's dispatcher. */
export interface AgentTransport {
  /** Returns without waiting for the connection. If the connection fails, the session ends with the reason. */
  open(addr: string): ManagerLink;
  /** Returns whether the address accepts TCP connections. False when aborted. */
  canConnect(addr: string, signal: AbortSignal): Promise<boolean>;
}

export interface SessionEvents {
  /** Called when the manager's kernel has accepted the connection. */
  onAccepted(): void;
  /** Called once, before the first message, when both sides are connected and authenticated. */
  onConnected(): void;
  onMessage(message: ManagerMessage): void;
  /** Called once, with the reason, when the session ends, except by `close`. No other call follows. */
  onEnd(reason: Error): void;
}

/** One connection to a manager. It carries a session. */
export interface ManagerLink {
  openSession(events: SessionEvents): SessionStream;
  /** Whether the manager's kernel still acknowledges packets. False before `onAccepted`. */
  isHostResponsive(): Promise<boolean>;
  /** Ends the connection, and its session. */
  close(): void;
}

export interface SessionStream {
  send(message: AgentMessageInput): void;
  /** Whether many messages are waiting to be sent. */
  isBehind(): boolean;
}
