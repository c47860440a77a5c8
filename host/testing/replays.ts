/** Shell scripts that stand in front of a real program, and answer as it does on a kernel that lacks something. */

/** Gives the error for an input that contains `words`. All other calls reach the program at `real`. */
const refuseInput = (real: string, words: string, error: string): string => `#!/bin/sh
for last; do :; done
[ "$last" = - ] || exec ${real} "$@"
input=$(cat)
case $input in *'${words}'*) printf '${error}\\n' >&2; exit 1 ;; esac
printf '%s\\n' "$input" | ${real} "$@"
`;

/** Linux answers ENOENT for a kind of object or expression that it was built without (nf_tables_api.c). */
export const replayNftWithout = (words: string, real: string): string =>
  refuseInput(real, words, '/dev/stdin:2:3-12: Error: Could not process rule: No such file or directory');

export const replayIpWithoutVxlan = (real: string): string =>
  refuseInput(real, 'type vxlan', 'Error: Unknown device type.\\nCommand failed -:1');

export const MODPROBE_WITHOUT_MODULES = `#!/bin/sh
for last; do :; done
echo "modprobe: FATAL: Module $last not found in directory /lib/modules/$(uname -r)" >&2; exit 1
`;
