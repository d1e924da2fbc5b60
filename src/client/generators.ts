// Support for generators that subscribe as soon as they are created. A generator's body runs only
// at the first `next()`, so its `finally` block cannot be relied on to unsubscribe.

/** Makes `return()` call `close`, even if the generator has not begun or is waiting for an item. */
export function closing<Item>(
  generator: AsyncGenerator<Item, void, undefined>,
  close: () => void,
): AsyncGenerator<Item, void, undefined> {
  const finish = generator.return.bind(generator);
  generator.return = (value) => {
    close();
    return finish(value);
  };
  return generator;
}
