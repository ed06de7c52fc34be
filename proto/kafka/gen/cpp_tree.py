"""Emits the schemas themselves as C++ tables, for message_tree.h."""
from cpp import GENERATED
from schema import SCALARS, Field, Schema

NEVER = (1, 0)


def field_row(field: Field, struct_names: dict[int, str]) -> str:
    nullable = field.nullable or NEVER
    of = "&" + struct_names[id(field.struct)] if field.struct else "nullptr"
    # A tree keeps the bits of a float64 as a number.
    scalar = "int64" if field.type == "float64" else field.type
    kind = "kStruct" if field.struct else "k" + scalar.capitalize()
    is_null = field.default == "null"
    text = field.default if field.type == "string" and field.default and not is_null else ""
    number = 0
    if field.type in SCALARS and field.default and not is_null:
        number = int(field.default == "true") if field.type == "bool" else int(field.default, 0)
    return '    {{"{}", FieldType::{}, {}, {}, {}, {}, {}, {}, {}, {}, "{}", {}}},'.format(
        field.name, kind, "true" if field.is_array else "false", *field.versions, *nullable,
        -1 if field.tag is None else field.tag, "true" if is_null else "false", number, text, of)


def tables(schemas: list[Schema]) -> str:
    """The source of message_tree_table.inc: each structure behind those it contains."""
    lines = [GENERATED]
    rows = []
    for schema in schemas:
        if schema.kind != "api":
            continue
        for message in schema.messages:
            names = {}
            for struct in message.structs + [message]:
                name = message.name if struct is message else message.name + struct.name
                names[id(struct)] = "k" + name
                lines.append(f"constexpr FieldSchema k{name}Fields[] = {{")
                lines += [field_row(field, names) for field in struct.fields]
                lines.append("    {}};")  # A message may have no fields, an array may not.
                lines.append(f'constexpr StructSchema k{name}{{"{struct.name}", '
                             f"{{k{name}Fields, {len(struct.fields)}}}}};")
            flexible = 32767 if schema.flexible is None else schema.flexible
            rows.append("    {{{}, {}, {}, k{}}},".format(
                schema.key, "true" if message.kind == "request" else "false", flexible,
                message.name))
    return "\n".join(lines + ["constexpr MessageSchema kMessages[] = {"] + rows + ["};", ""])
