/** Puts errors and warnings into the syntax of Docker's clients. */
import { SwarmError } from '../lib/errors.js';
import { shellQuote } from '../lib/shell-quote.js';
import { STACK_LABEL } from '../model/labels.js';
import { formatConsentFlags } from '../model/questions/consent.js';
import { listAskedQuestions } from '../model/questions/question.js';
import { toDockerSyntax } from '../model/service/label-settings.js';
import type { ServiceSpec } from '../proto/types.js';

export const toDockerError = (error: SwarmError): SwarmError =>
  new SwarmError(error.code, toDockerSyntax(error.message), { cause: error });

export type ServiceAction = 'create' | 'update' | 'rollback';

/** Docker's clients cannot answer a question. So its error also gets the command of `swarm` that makes this change. */
export async function withSwarmCommand<Result>(
  action: ServiceAction,
  spec: ServiceSpec,
  send: () => Promise<Result>,
): Promise<Result> {
  try {
    return await send();
  } catch (error) {
    const flags = formatConsentFlags(listAskedQuestions(error));
    if (!(error instanceof SwarmError) || flags === '') throw error;
    const advice = `Docker's clients cannot answer. Use ${formatSwarmCommand(action, spec, flags)}`;
    throw new SwarmError(error.code, `${error.message}\n${advice}`, { cause: error });
  }
}

/** A request tells neither the name of the stack file nor the flags of the command. */
function formatSwarmCommand(action: ServiceAction, { name, labels }: ServiceSpec, flags: string): string {
  if (action === 'rollback') return `"swarm service rollback ${flags} ${shellQuote(name)}"`;
  const stack = labels[STACK_LABEL];
  const serviceCommand = `"swarm service ${action} ${flags}" with the same arguments`;
  if (stack === undefined) return serviceCommand;
  const stackCommand = `"swarm stack deploy ${flags} -c FILE ${shellQuote(stack)}"`;
  return action === 'create' ? stackCommand : `${stackCommand}, or ${serviceCommand}`;
}
