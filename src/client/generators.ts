// Helps generators that subscribe when they are called. A generator's body runs only at the first
// `next()`.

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
