/** The roles of users. Each may do all that those before it may. model/access/table.ts says what that is. */
export const ROLES = ['view', 'deploy', 'admin'] as const;

export type Role = (typeof ROLES)[number];

export const allows = (role: Role, needed: Role): boolean => ROLES.indexOf(role) >= ROLES.indexOf(needed);
