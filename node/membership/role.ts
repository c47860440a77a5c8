/**
 * Decides the next step of a promotion or demotion. This is a pure function of state that is either on disk or sent
 * again after a start. So a crash between any two steps is repaired by deciding again. `rest` means that nothing is
 * left to do.
 *
 * Promotion: `renew` (get a manager's certificate) -> `appoint` (node.json says manager) -> `open` (the manager joins
 * the raft group, or resumes from its log).
 * Demotion: `renew` -> `retire` (the manager is closed, node.json says worker) -> `wipe` (the raft folder is removed).
 * Halted by a full disk: `suspend` (the manager is closed) -> `open`, until it succeeds.
 *
 * The log is removed only after node.json says worker, and a manager is opened only after it says manager. So a
 * worker's raft folder is a leftover, and must never be used again. This matters because the group may readmit a
 * removed member only without its old log: a vote must not be forgotten (raft paper, 5.2).
 */
import type { NodeRole } from '../../proto/types.js';

export interface RoleFacts {
  /** The role that the managers last sent for this node. Undefined: none since the start. */
  told: NodeRole | undefined;
  /**
   * The role in the certificate, which is authoritative. The desired role is only a reason to request a new
   * certificate.
   */
  certified: NodeRole;
  /** The role in node.json. */
  recorded: NodeRole;
  /** Whether the raft folder exists. */
  hasLog: boolean;
  /**
   * `expelled`: removed from the raft group, so its log must be deleted. `halted`: still open, but unable to continue.
   */
  manager: 'none' | 'running' | 'expelled' | 'halted';
  /** The node was expelled while it had this certificate, so it must request its role again. */
  doubted: boolean;
}

export type RoleStep = 'rest' | 'renew' | 'appoint' | 'open' | 'suspend' | 'retire' | 'wipe';

export function nextStep(facts: RoleFacts): RoleStep {
  const { told, certified, recorded, hasLog, manager, doubted } = facts;
  if (manager === 'expelled') return 'retire';
  if (manager === 'halted') return 'suspend';
  if (certified === 'worker' && (manager === 'running' || recorded === 'manager')) return 'retire';
  if (recorded === 'worker' && hasLog) return 'wipe';
  if (doubted || (told !== undefined && told !== certified)) return 'renew';
  if (certified === 'manager' && recorded === 'worker') return 'appoint';
  if (certified === 'manager' && manager === 'none') return 'open';
  return 'rest';
}
