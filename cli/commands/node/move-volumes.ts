/** `node update --move-volumes`. A task keeps running on a drained node while its volume moves. */
import { shellQuote } from '../../../lib/shell-quote.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { follow, type FollowFlags, type Started } from '../volume/follow.js';

export async function followMoves(
  app: App,
  ref: string,
  moves: readonly Started[],
  flags: FollowFlags,
): Promise<ExitCode> {
  if (moves.length === 0) return exitCodes.done;
  const code = await follow(app, moves, flags);
  if (code === exitCodes.failed)
    app.io.err(
      `${ref} is drained, and tasks whose volumes have not moved cannot run there. Run this command again, ` +
        `or use "swarm node update --availability active ${shellQuote(ref)}".\n`,
    );
  return code;
}
