/**
 * Decides the next step of this node's promotion to manager or demotion to worker. This is a pure function of state
 * that is either on disk or sent again by the managers after the daemon starts. So a crash between any two steps is
 * repaired by deciding again.
 *
 * The raft log is removed only after node.json (the file with this node's settings) says worker, and a manager is
 * opened only after it says manager. So a worker's raft folder is a leftover, and must never be used again. This
 * matters because the group may readmit a removed member only without its old log: a vote must not be forgotten (raft
 * paper, 5.2).
 */
import type { NodeRole } from '../../proto/types.js';

export interface NodeRoleState {
  /** The role that the managers last sent for this node. Undefined: none since the start. */
  desiredRole: NodeRole | undefined;
  /**
   * The role in the certificate, which is authoritative. The desired role is only a reason to request a new
   * certificate.
   */
  certificateRole: NodeRole;
  /** The role in node.json. */
  storedRole: NodeRole;
  /** Whether the raft folder exists. */
  hasLog: boolean;
  /**
   * `expelled`: removed from the raft group, so its log must be deleted. `halted`: still open, but unable to continue.
   */
  manager: 'none' | 'running' | 'expelled' | 'halted';
  /** The node was expelled while it had this certificate, so it must request its role again. */
  mustRecheckRole: boolean;
}

/**
 * The steps:
 * - `rest`: nothing is left to do.
 * - `renew`: request a certificate for the new role.
 * - `appoint`: write the role manager to node.json.
 * - `open`: start the manager, which joins the raft group or resumes from its log.
 * - `suspend`: close a manager that a full disk has halted. `open` is then retried until it succeeds.
 * - `retire`: close the manager, and write the role worker to node.json.
 * - `wipe`: remove the raft folder.
 *
 * A promotion is `renew`, `appoint`, `open`. A demotion is `renew`, `retire`, `wipe`.
 */
export type RoleStep = 'rest' | 'renew' | 'appoint' | 'open' | 'suspend' | 'retire' | 'wipe';

export function decideRoleStep(state: NodeRoleState): RoleStep {
  const { desiredRole, certificateRole, storedRole, hasLog, manager, mustRecheckRole } = state;
  if (manager === 'expelled') return 'retire';
  if (manager === 'halted') return 'suspend';
  if (certificateRole === 'worker' && (manager === 'running' || storedRole === 'manager')) return 'retire';
  if (storedRole === 'worker' && hasLog) return 'wipe';
  if (mustRecheckRole || (desiredRole !== undefined && desiredRole !== certificateRole)) return 'renew';
  if (certificateRole === 'manager' && storedRole === 'worker') return 'appoint';
  if (certificateRole === 'manager' && manager === 'none') return 'open';
  return 'rest';
}
