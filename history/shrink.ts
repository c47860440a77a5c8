/** Finds fewer steps that break the same rule. */
import type { Finding, SeedResult } from './seed.js';

/**
 * Removes runs of steps, first long ones and then single ones, as delta debugging does. It stops after `attempts`, since
 * each takes as long as a seed.
 */
export async function shrink(
  result: SeedResult,
  { rule, known }: Finding,
  replay: (steps: readonly number[]) => Promise<SeedResult>,
  attempts: number,
): Promise<SeedResult> {
  let smallest = result;
  let left = attempts;
  for (const size of [4, 2, 1]) {
    for (let end = smallest.steps.length; end > 0 && left > 0; end -= size) {
      const steps = smallest.steps.filter((_, index) => index < end - size || index >= end);
      if (steps.length === 0) continue;
      left--;
      const attempt = await replay(steps);
      if (attempt.findings.some((finding) => finding.rule === rule && finding.known === known)) smallest = attempt;
    }
  }
  return smallest;
}
