import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.reflect.TypeToken;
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

  Object build(Type type, JsonElement json) throws ReflectiveOperationException {
    JsonObject given = json.getAsJsonObject();
    if (given.has("typed")) {
      return build(typeNamed(given.get("typed").getAsString()), given.get("value"));
    }
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      return container(generic.getRawType(), arguments[arguments.length - 1], given);
    }
    Class<?> plain = TypeToken.get(type).getRawType();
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

  private Object member(Type type, JsonElement json) throws ReflectiveOperationException {
    boolean isPrimitive = type instanceof Class<?> plain && plain.isPrimitive();
    return !isPrimitive && references++ == nullAt ? null : build(type, json);
  }

  /** A record with one component can also wrap the given value: an open enum, a circular alias or a custom value. */
  private Object newRecord(Class<?> type, JsonObject given) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    List<Object> values = new ArrayList<>();
    if (components.length == 1 && !given.has("fields")) {
      values.add(build(components[0].getGenericType(), given));
    } else {
      JsonObject fields = part(given, "fields").getAsJsonObject();
      for (RecordComponent component : components) {
        values.add(member(component.getGenericType(), part(fields, component.getName())));
      }
    }
    Class<?>[] types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    return type.getConstructor(types).newInstance(values.toArray());
  }

  private Object container(Type type, Type element, JsonObject given) throws ReflectiveOperationException {
    if (type == Optional.class) {
      List<JsonElement> content = part(given, "optional").getAsJsonArray().asList();
      return content.isEmpty() ? Optional.empty() : Optional.of(build(element, content.get(0)));
    }
    if (type == List.class) {
      List<Object> items = new ArrayList<>();
      for (JsonElement item : part(given, "items").getAsJsonArray()) {
        items.add(member(element, item));
      }
      return items;
    }
    Map<String, Object> entries = new HashMap<>();
    for (Map.Entry<String, JsonElement> entry : part(given, "entries").getAsJsonObject().entrySet()) {
      entries.put(references++ == nullAt ? null : entry.getKey(), member(element, entry.getValue()));
    }
    hasMap |= entries.size() > 1;
    return entries;
  }

  private static Object scalar(Class<?> type, JsonObject given) {
    return switch (type.getSimpleName()) {
      case "boolean", "Boolean" -> part(given, "flag").getAsBoolean();
      case "int", "Integer" -> Integer.valueOf(part(given, "number").getAsString());
      case "long", "Long" -> Long.valueOf(part(given, "number").getAsString());
      case "float", "Float" -> (float) part(given, "number").getAsDouble();
      case "double", "Double" -> part(given, "number").getAsDouble();
      case "String" -> part(given, "text").getAsString();
      case "UUID" -> UUID.fromString(part(given, "text").getAsString());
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

  private static byte[] bytes(JsonObject given, String kind) {
    return HexFormat.of().parseHex(part(given, kind).getAsString());
  }

  private static JsonElement part(JsonObject given, String name) {
    if (!given.has(name)) {
      throw new IllegalArgumentException("no " + name);
    }
    return given.get(name);
  }

  private Type typeNamed(String name) throws ClassNotFoundException {
    int open = name.indexOf('<');
    if (open >= 0) {
      Type raw = Class.forName("java.util." + name.substring(0, open));
      Type element = typeNamed(name.substring(open + 1, name.length() - 1).replaceFirst("^String, ", ""));
      Type[] arguments = raw == Map.class ? new Type[] {String.class, element} : new Type[] {element};
      return TypeToken.getParameterized(raw, arguments).getType();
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
