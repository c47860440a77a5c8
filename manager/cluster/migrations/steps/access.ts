/** Migrations of users' rights. */
import { normalizeRole } from '../../../../model/access/roles.js';
import { planRewrites, type Migration } from '../migration.js';

/** `operate` is an earlier name of `admin`, which 0.24.0 has stored. */
export const ROLE_NAMES: Migration = {
  name: 'the names of roles',
  plan: planRewrites({ grant: (grant) => ({ ...grant, role: normalizeRole(grant.role) }) }),
};
