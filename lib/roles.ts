/**
 * The roles of users. Each role has all permissions of the roles before it. model/access/table.ts lists the
 * permissions.
 */
export const ROLES = ['view', 'deploy', 'admin'] as const;

export type Role = (typeof ROLES)[number];

export const roleIncludes = (role: Role, needed: Role): boolean => ROLES.indexOf(role) >= ROLES.indexOf(needed);
