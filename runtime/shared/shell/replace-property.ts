/** Returns a function that puts the property back. */
export function replaceProperty(owner: object, name: string, descriptor: PropertyDescriptor): () => void {
  const before = Reflect.getOwnPropertyDescriptor(owner, name);
  const writable = "value" in descriptor ? { writable: true } : {};
  Reflect.defineProperty(owner, name, { ...descriptor, ...writable, configurable: true });
  return () =>
    before === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, before);
}
