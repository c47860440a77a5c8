/**
 * Wraps the engine client for the work on one container, and redacts the values of that container's secret environment
 * variables from the errors and texts that the client returns. Redaction does not change an error's code, which was
 * already chosen from the engine's original message. Whoever reads `logs` must redact its lines.
 */
import { EngineFailure } from '../../engine/client.js';
import { SwarmError } from '../../lib/errors.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import { isNameTaken } from './docker-errors.js';
import type { Engine } from './engine.js';

/** Redacts what an error quotes from the engine. The result has no `cause`, since logs would print the cause too. */
export function redactEngineError(error: unknown, redact: TextRedactor): unknown {
  if (!(error instanceof SwarmError) || isNameTaken(error)) return error;
  const { code, message, cause } = error;
  const quotesEngine = code === 'ENGINE_REFUSED' || (code === 'ENGINE_UNREACHABLE' && cause instanceof EngineFailure);
  if (!quotesEngine) return error;
  // The messages of both error codes begin with our own fixed text. That part stays unredacted: if a secret value were
  // a word of it, a placeholder in its place would reveal the value.
  const start = message.indexOf(': ') + 2;
  return new SwarmError(code, message.slice(0, start) + redact(message.slice(start)));
}

export function createRedactingEngine(engine: Engine, redact: TextRedactor): Engine {
  const overrides: Partial<Engine> = {
    async createContainer(config) {
      const { id, warnings } = await engine.createContainer(config);
      return { id, warnings: warnings.map(redact) };
    },
    async inspectContainer(id) {
      const container = await engine.inspectContainer(id);
      const { error, failedCheck } = container;
      return {
        ...container,
        error: redact(error),
        ...(failedCheck && { failedCheck: { ...failedCheck, output: redact(failedCheck.output) } }),
      };
    },
  };
  const rethrow = (error: unknown): never => {
    throw redactEngineError(error, redact);
  };
  // With a Proxy, errors are also redacted for methods that are added to `Engine` later.
  return new Proxy(engine, {
    get(_, key) {
      const member: unknown = Reflect.get(Object.hasOwn(overrides, key) ? overrides : engine, key);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        const result: unknown = Reflect.apply(member, engine, args);
        return result instanceof Promise ? result.catch(rethrow) : result;
      };
    },
  });
}
