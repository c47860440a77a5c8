/** People take `backup` and `restore` for commands about their application's data, and pass the name of its stack. */
import { ignoreSwarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isValidStackName } from '../../../model/stack/name.js';
import type { App } from '../../app.js';
import { buildListRequest } from '../shared.js';

/** Short, since a hint must not delay the command. */
const LOOKUP_OPTIONS = { timeoutMs: 2_000 };

export function mentionStackCommand({ io }: App, verb: 'backup' | 'restore', stack: string): void {
  io.err(
    `Note: this command is for the managers' state, without the data in volumes. For a stack, use "swarm stack ${verb} ${stack}".\n`,
  );
}

/** Returns false if the managers cannot tell. */
export async function isDeployedStack({ cluster }: App, name: string): Promise<boolean> {
  if (!isValidStackName(name)) return false;
  const request = buildListRequest({}, { label: [`${STACK_LABEL}=${name}`] });
  const found = await cluster.listServices(request, LOOKUP_OPTIONS).catch(ignoreSwarmError);
  return found !== undefined && found.services.length > 0;
}
