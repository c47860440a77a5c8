/**
 * The commands about this host's membership in a swarm. Those that change it go through `membership.change`, which
 * throws MEMBERSHIP_BUSY while another one runs.
 */
import type { HostApi } from '../../api/host.js';
import type { RecoveryApi } from '../../proto/rpc/backup-service.js';
import { initSwarm } from './init.js';
import { joinSwarm } from './join.js';
import { leaveSwarm } from './leave.js';
import type { HostMembership } from './membership.js';
import { forceNewSwarm, readCurrentWorkerCopy, restoreSwarm } from './recover.js';
import { unlockSwarm } from './unlock.js';

export type MembershipCommands = Pick<HostApi, 'init' | 'join' | 'leave' | 'unlock'> & RecoveryApi;

export function createMembershipCommands(membership: HostMembership): MembershipCommands {
  return {
    init: (request) =>
      request.force_new_cluster
        ? membership.change('init --force-new-cluster', () => forceNewSwarm(membership, request))
        : membership.change('init', () => initSwarm(membership, request)),
    join: (request) => membership.change('join', () => joinSwarm(membership, request)),
    leave: (request) => membership.change('leave', () => leaveSwarm(membership, request)),
    unlock: (request) => membership.change('unlock', () => unlockSwarm(membership, request)),
    restore: (options, file) => membership.change('restore', () => restoreSwarm(membership, options, file)),
    backup: async ({ worker_copy }) =>
      worker_copy ? [await readCurrentWorkerCopy(membership)] : membership.requireManager().backup(),
  };
}
