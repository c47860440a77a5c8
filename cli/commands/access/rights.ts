/** The flags that set what the holder of a certificate or sign-in may do: --role, --stack and --share. */
import type { Command } from 'commander';
import { ROLES } from '../../../lib/roles.js';
import { checkRights } from '../../../model/access/grants.js';
import { roleOf } from '../../../model/access/roles.js';
import type { Grant } from '../../../proto/types.js';
import { collect } from '../../flags/define.js';
import { parseWord } from '../../flags/units.js';

export type Rights = Pick<Grant, 'role' | 'stacks' | 'shared'>;

export interface RightsOptions {
  role: string;
  stack?: string[];
  share?: string[];
}

export const ROLE_HELP = '"view" reads. "deploy" also changes the stacks of --stack. "admin" is root on every node';

/** Adds --stack and --share. Each command adds --role itself, because its default differs between commands. */
export const withStackFlags = (command: Command): Command =>
  command
    .option(
      '--stack <name>',
      'A stack that the role deploy may change, or a pattern such as "pr-*". May be given several times',
      collect,
    )
    .option(
      '--share <kind:name>',
      'Something of others that these stacks may use, such as network:proxy. May be given several times',
      collect,
    );

/** Throws INVALID_FIELD, USAGE. */
export function rightsOf({ role: word, stack = [], share = [] }: RightsOptions): Rights {
  const role = word.toLowerCase() === 'operate' ? 'operate' : parseWord('--role', word, ROLES);
  const rights = { role, stacks: namesIn(stack), shared: namesIn(share) } as const;
  checkRights(rights);
  return rights;
}

const namesIn = (values: readonly string[]): string[] => [
  ...new Set(values.flatMap((value) => value.split(',')).map((name) => name.trim())),
];

/** Returns text such as "the role deploy for shop". */
export const inWords = ({ role, stacks }: Rights): string =>
  `the role ${role}${stacks.length > 0 ? ` for ${stacks.join(', ')}` : ''}`;

export const isRoot = ({ role }: Rights): boolean => roleOf(role) === 'admin';
