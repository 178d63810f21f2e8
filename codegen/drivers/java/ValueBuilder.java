import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Builds one message from the JSON of java-value.ts. IllegalArgumentException means that Java has no such value. */
final class ValueBuilder {
  /** Whether the message has a map whose entries could be in another order. */
  boolean hasMap;

  /** The number of places that can hold null. */
  int references;

  private final String generated;
  private final int nullAt;

  /** The reference with the index {@code nullAt} becomes null. */
  ValueBuilder(String generated, int nullAt) {
    this.generated = generated;
    this.nullAt = nullAt;
  }

  Object build(Type type, Json given) throws ReflectiveOperationException {
    if (given.get("typed") != null) {
      return build(typeNamed(given.text("typed")), given.get("value"));
    }
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      return container(generic.getRawType(), arguments[arguments.length - 1], given);
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isEnum()) {
      Class<?> number = plain.getMethod("number").getReturnType();
      try {
        return plain.getMethod("of", number).invoke(null, scalar(number, given));
      } catch (InvocationTargetException error) {
        throw new IllegalArgumentException(error);
      }
    }
    return plain.isRecord() ? newRecord(plain, given) : scalar(plain, given);
  }

  private Object member(Type type, Json json) throws ReflectiveOperationException {
    boolean isPrimitive = type instanceof Class<?> plain && plain.isPrimitive();
    return !isPrimitive && references++ == nullAt ? null : build(type, json);
  }

  /** A record with one component can also wrap the given value: an open enum, a circular alias or a custom value. */
  private Object newRecord(Class<?> type, Json given) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    if (type.getName().startsWith(generated + ".Functions$")
        && Arrays.stream(components).anyMatch(component -> component.getType().isArray())) {
      throw new IllegalArgumentException("a record compares its arrays by identity");
    }
    List<Object> values = new ArrayList<>();
    if (components.length == 1 && given.get("fields") == null) {
      values.add(build(components[0].getGenericType(), given));
    } else {
      Json fields = part(given, "fields");
      for (RecordComponent component : components) {
        values.add(member(component.getGenericType(), part(fields, component.getName())));
      }
    }
    Class<?>[] types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    return type.getConstructor(types).newInstance(values.toArray());
  }

  private Object container(Type type, Type element, Json given) throws ReflectiveOperationException {
    if (type == Optional.class) {
      List<Json> content = part(given, "optional").items;
      return content.isEmpty() ? Optional.empty() : Optional.of(build(element, content.get(0)));
    }
    if (type == List.class) {
      List<Object> items = new ArrayList<>();
      for (Json item : part(given, "items").items) {
        items.add(member(element, item));
      }
      return items;
    }
    Map<String, Object> entries = new HashMap<>();
    for (Map.Entry<String, Json> entry : part(given, "entries").members.entrySet()) {
      entries.put(references++ == nullAt ? null : entry.getKey(), member(element, entry.getValue()));
    }
    hasMap |= entries.size() > 1;
    return entries;
  }

  private static Object scalar(Class<?> type, Json given) {
    return switch (type.getSimpleName()) {
      case "boolean", "Boolean" -> Boolean.valueOf(part(given, "flag").text);
      case "int", "Integer" -> Integer.valueOf(part(given, "number").text);
      case "long", "Long" -> Long.valueOf(part(given, "number").text);
      case "float", "Float" -> (float) Double.parseDouble(part(given, "number").text);
      case "double", "Double" -> Double.parseDouble(part(given, "number").text);
      case "String" -> part(given, "text").text;
      case "UUID" -> UUID.fromString(part(given, "text").text);
      case "byte[]" -> bytes(given, "bytes");
      case "ByteBuffer" -> ByteBuffer.wrap(bytes(given, "bytes"));
      default -> address(type, bytes(given, "address"));
    };
  }

  private static InetAddress address(Class<?> type, byte[] bytes) {
    try {
      return type == Inet6Address.class ? Inet6Address.getByAddress(null, bytes, -1) : InetAddress.getByAddress(bytes);
    } catch (UnknownHostException error) {
      throw new IllegalArgumentException(error);
    }
  }

  private static byte[] bytes(Json given, String kind) {
    return HexFormat.of().parseHex(part(given, kind).text);
  }

  private static Json part(Json given, String name) {
    if (given.get(name) == null) {
      throw new IllegalArgumentException("no " + name);
    }
    return given.get(name);
  }

  private record Generic(Type getRawType, Type[] getActualTypeArguments) implements ParameterizedType {
    @Override
    public Type getOwnerType() {
      return null;
    }
  }

  private Type typeNamed(String name) throws ClassNotFoundException {
    int open = name.indexOf('<');
    if (open >= 0) {
      Type raw = Class.forName("java.util." + name.substring(0, open));
      Type element = typeNamed(name.substring(open + 1, name.length() - 1).replaceFirst("^String, ", ""));
      Type[] arguments = raw == Map.class ? new Type[] {String.class, element} : new Type[] {element};
      return new Generic(raw, arguments);
    }
    return switch (name) {
      case "byte[]" -> byte[].class;
      case "UUID" -> UUID.class;
      case "Boolean", "Integer", "Long", "Float", "Double", "String" -> Class.forName("java.lang." + name);
      case "Inet4Address", "Inet6Address" -> Class.forName("java.net." + name);
      default -> Class.forName(generated + "." + name.replace('.', '$'));
    };
  }
}
