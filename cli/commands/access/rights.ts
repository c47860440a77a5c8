/**
 * The flags that set what the holder of a client certificate, or of a sign-in to the web UI, may do: --role, --stack
 * (the stacks that the holder may change) and --share (objects outside these stacks that they may use). The managers
 * store these rights in a `Grant`.
 */
import type { Command } from 'commander';
import { ROLES } from '../../../lib/roles.js';
import { validateGrantScope } from '../../../model/access/grants.js';
import type { Grant } from '../../../proto/types.js';
import { collectValues } from '../../flags/define.js';
import { parseChoice } from '../../flags/units.js';

export type GrantRights = Pick<Grant, 'role' | 'stacks' | 'shared'>;

export interface RightsOptions {
  role: string;
  stack?: string[];
  share?: string[];
}

export const ROLE_HELP = '"view" reads. "deploy" also changes the stacks of --stack. "admin" is root on every node';

/** Adds --stack and --share. Each command adds --role itself, because its default differs between commands. */
export const addStackFlags = (command: Command): Command =>
  command
    .option(
      '--stack <name>',
      'A stack that the role deploy may change, or a pattern such as "pr-*". May be given several times',
      collectValues,
    )
    .option(
      '--share <kind:name>',
      'Something of others that these stacks may use, such as network:proxy. May be given several times',
      collectValues,
    );

/** Throws INVALID_FIELD, USAGE. */
export function parseRights({ role: roleName, stack = [], share = [] }: RightsOptions): GrantRights {
  const role = parseChoice('--role', roleName, ROLES);
  const rights = { role, stacks: splitNames(stack), shared: splitNames(share) } as const;
  validateGrantScope(rights);
  return rights;
}

const splitNames = (values: readonly string[]): string[] => [
  ...new Set(values.flatMap((value) => value.split(',')).map((name) => name.trim())),
];

/** Returns text such as "the role deploy for shop". */
export const describeRights = ({ role, stacks }: GrantRights): string =>
  `the role ${role}${stacks.length > 0 ? ` for ${stacks.join(', ')}` : ''}`;

export const isAdmin = ({ role }: GrantRights): boolean => role === 'admin';
