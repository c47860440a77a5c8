/** Migrations of users' rights. */
import { normalizeRole } from '../../../../model/access/roles.js';
import { planRewrites, type Migration } from '../migration.js';

/** `operate` is an earlier name of `admin`, which a manager of 0.24.0 still stores. */
export const ROLE_NAMES: Migration = {
  name: 'the names of roles',
  level: 24,
  plan: planRewrites({ grant: (grant) => ({ ...grant, role: normalizeRole(grant.role) }) }),
};
