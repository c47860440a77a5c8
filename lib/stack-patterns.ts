/** A grant names each of its stacks, or all whose names begin alike: "pr-*". Pure. */

/**
 * A pattern has no "_". With "shop_*", its holder could create the stack "shop_db", and so own the volume "shop_db_data"
 * of the stack "shop". It ends in "-*", since "pr*" would match "prod".
 */
export const isStackPattern = (text: string): boolean => /^[a-zA-Z0-9][a-zA-Z0-9-]{0,61}-\*$/.test(text);

/** A holder chooses the names that a pattern matches, so they must be valid. */
const NAME = /^[\w-]{1,128}$/;

export const coversStack = (granted: readonly string[], stack: string): boolean =>
  granted.some((each) =>
    each.endsWith('*') ? NAME.test(stack) && stack.startsWith(each.slice(0, -1)) : each === stack,
  );
