/** The rules that earlier versions have left in the kernel. They stay until the host boots, or longer in a saved ruleset. */
import type { CommandRunner } from '../network/commands.js';

/** The rule that opened port 53 in other programs' chains. An opening without a match is deleted. */
export const OBSOLETE_OPENING = { family: 'ip', comment: 'swarm-ts', match: undefined } as const;

/** Versions before 0.18.0 had an nftables table for what the filters of mtu-errors.ts do. Most hosts lack it. */
export async function removeObsoleteTable(commands: CommandRunner): Promise<void> {
  await commands.run(['nft', 'delete', 'table', 'netdev', 'swarm']);
}
