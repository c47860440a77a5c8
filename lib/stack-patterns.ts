/**
 * Matches stack names against a user's access grant, which lists the stacks that the user may change, by name or by a
 * prefix pattern such as "pr-*". Pure.
 */

/**
 * A pattern must not contain "_": with "shop_*", the user could create the stack "shop_db", and so own the volume
 * "shop_db_data" of the stack "shop". A pattern must end in "-*", since "pr*" would match "prod".
 */
export const isStackPattern = (text: string): boolean => /^[a-zA-Z0-9][a-zA-Z0-9-]{0,61}-\*$/.test(text);

/** A user with a prefix pattern can choose any stack name that matches it, so those names must be validated. */
const STACK_NAME_PATTERN = /^[\w-]{1,128}$/;

export const coversStack = (granted: readonly string[], stack: string): boolean =>
  granted.some((pattern) =>
    pattern.endsWith('*')
      ? STACK_NAME_PATTERN.test(stack) && stack.startsWith(pattern.slice(0, -1))
      : pattern === stack,
  );
