/**
 * The roles of users. Each role has all permissions of the roles before it. `view` may read, `deploy` may also deploy
 * stacks, and `admin` may do everything.
 */
export const ROLES = ['view', 'deploy', 'admin'] as const;

export type Role = (typeof ROLES)[number];

export const roleIncludes = (role: Role, needed: Role): boolean => ROLES.indexOf(role) >= ROLES.indexOf(needed);
